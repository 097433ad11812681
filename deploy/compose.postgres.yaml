# Two instances of Convenor on PostgreSQL, behind Caddy. See docs/how-to/databases.md.

x-instance: &instance
  build: ..
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  env_file: ../.env
  environment:
    CONVENOR_DATABASE_URL: postgresql://convenor:${POSTGRES_PASSWORD:?add it to the file .env}@postgres/convenor
    CONVENOR_TRUSTED_PROXY: 172.29.84.0/24
    CONVENOR_LOG_FORMAT: json
    # The proxy connects here, whatever .env says.
    CONVENOR_WEB_HOST: 0.0.0.0
    CONVENOR_WEB_PORT: 8321
  stop_grace_period: 45s # A message that is being sent may take 30 seconds.
  depends_on:
    postgres:
      condition: service_healthy

services:
  # Each instance has its own volume, where it keeps a copy of the keys of open secret polls.
  convenor-1:
    <<: *instance
    volumes: ["data-1:/data"]

  convenor-2:
    <<: *instance
    volumes: ["data-2:/data"]

  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: convenor
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    healthcheck:
      # While it creates the database, PostgreSQL listens on its Unix socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=convenor]
      interval: 5s
    volumes: ["database:/var/lib/postgresql/data"]

  proxy:
    image: caddy:2
    restart: unless-stopped
    environment:
      CONVENOR_WEB_URL: ${CONVENOR_WEB_URL:?add it to the file .env, as in https://decisions.example.org}
      UPSTREAMS: convenor-1:8321 convenor-2:8321
    ports: ["80:80", "443:443"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "certificates:/data"]

networks:
  default:
    ipam:
      config: [subnet: 172.29.84.0/24]

volumes:
  data-1:
  data-2:
  database:
  certificates:
