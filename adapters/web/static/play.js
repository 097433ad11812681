// Sends the forms of the playground without leaving it, and swaps what changed. Without this script all works by reloading.
const drawn = new Map(); // what the server wrote last for each part of the page, by its id
let person = document.querySelector('#people :checked').value;
const parts = page => page.querySelectorAll('#clock, #people, #tour, #news, #speaker, #where, #messages > *');

function show(html) {
  const page = new DOMParser().parseFromString(html, 'text/html'), active = document.activeElement;
  const messages = document.getElementById('messages');
  for (const article of [...messages.children]) if (!page.getElementById(article.id)) article.remove();
  const isOther = person !== (person = page.querySelector('#people :checked').value); // as somebody else, one begins at the top
  const ends = page.querySelector('#tour .go') && !document.querySelector('#tour .go');
  let added = null, first = null; // first: what came when the clock was moved
  for (const part of parts(page)) {
    let old = document.getElementById(part.id);
    const written = part.outerHTML, above = part.previousElementSibling;
    // An answer stands below the card that was pressed, so it moves.
    if (part.id === 'answer' && old && old.previousElementSibling?.id !== above?.id) old = old.remove();
    if (old && drawn.get(part.id) === written) continue;
    drawn.set(part.id, written);
    if (part.id === 'earlier' && old) part.open = old.open;
    if (part.id === 'news') old.textContent = part.textContent; // a status is read out when its text changes
    else if (old) old.replaceWith(part.cloneNode(true));
    else {
      added = part.cloneNode(true);
      if (above) document.getElementById(above.id).after(added); else messages.prepend(added);
      if (part.matches('.new')) first ??= added;
    }
  }
  if (ends) document.getElementById('tour').scrollIntoView({ block: 'nearest' });
  else if (first) first.scrollIntoView({ block: 'start' });
  else if (added && !isOther) added.scrollIntoView({ block: 'nearest' });
  // Whoever pressed a button that was swapped stands on the new one. What was just brought into sight stays there.
  if (!active.isConnected && active.name)
    [...document.getElementsByName(active.name)].find(one => one.type === active.type && one.value === active.value)
      ?.focus({ preventScroll: true });
}

let last = Promise.resolve(); // One request after the other: what was asked for last is shown last.
function ask(address, body) {
  const answered = last.then(() => load(address, body));
  last = answered.catch(() => {});
  return answered;
}

async function load(address, body) {
  document.body.ariaBusy = 'true';
  try {
    const answer = await fetch(address, body ? { method: 'POST', body } : {});
    show(await answer.text());
    history.replaceState(null, '', answer.url);
  } finally { document.body.ariaBusy = 'false'; }
}

document.addEventListener('submit', async event => {
  const form = event.target, sent = new URLSearchParams(new FormData(form)), button = event.submitter;
  const had = document.querySelector('#tour .go');
  event.preventDefault();
  if (button?.name) sent.append(button.name, button.value);
  // Somebody may already be another person, while the page still shows what the one before sees.
  if (sent.has('who')) sent.set('who', document.querySelector('#people :checked').value);
  await (form.method === 'get' ? ask(`/?${sent}`) : ask(form.action, sent));
  if (form.id === 'say') form.reset();
  const answer = document.getElementById('answer');
  if (!answer || !form.action.endsWith('/do')) return;
  if (!had && document.querySelector('#tour .go')) return; // The end of the tour is in sight, and stays there.
  // Also where it is the same as before: who presses looks for what came of it.
  answer.scrollIntoView({ block: answer.offsetHeight > innerHeight / 2 ? 'start' : 'nearest' });
  (answer.querySelector('form:not(.row) :is(input:not([type=hidden]), textarea, select)') ?? answer).focus();
});
document.addEventListener('change', event => event.target.closest('#people')?.requestSubmit());
new EventSource('/play/changes').onmessage = () => last.then(() => ask(location.href));

for (const part of parts(document)) drawn.set(part.id, part.outerHTML);
