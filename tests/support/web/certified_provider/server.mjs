// An OpenID Certified provider on loopback. Usage: node server.mjs PORT REDIRECT_URI USERS_AS_JSON
// Each user has separate claims for "id_token" and "userinfo". Any password is accepted.
import Provider from "oidc-provider";

const [port, redirectUri, usersJson] = process.argv.slice(2);
const users = JSON.parse(usersJson);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: "convenor", client_secret: "s3cret", redirect_uris: [redirectUri] }],
  claims: { email: ["email", "email_verified"] },
  conformIdTokenClaims: false,
  pkce: { required: () => true },
  findAccount: (context, sub) => ({ accountId: sub, claims: (use) => ({ sub, ...users[sub][use] }) }),
});
provider.listen(Number(port), "127.0.0.1", () => console.log("ready"));
