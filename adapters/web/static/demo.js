// Enhancements of the demo's chat. Its command picker is a combobox as in the ARIA Authoring Practices Guide.
// Without this script, sending "/" lists the commands.

const getField = () => document.getElementById("chat-line");
const getPicker = () => document.getElementById("commands");
const getSelected = () => getPicker().querySelector("[aria-selected=true]");
/** Return the typed line without the "wg" with which the guides begin each command, as Slack requires. */
const getTyped = () => getField().value.toLowerCase().replace(/^\/wg\s+/, "/");

/** Select an option, or close the picker if there is none. */
function selectOption(option) {
  getSelected()?.removeAttribute("aria-selected");
  getPicker().hidden = !option;
  getField().setAttribute("aria-expanded", Boolean(option));
  getField().setAttribute("aria-activedescendant", option?.id ?? "");
  option?.setAttribute("aria-selected", "true");
  option?.scrollIntoView({ block: "nearest" });
}

/** Show the commands that begin with the typed line, or else those with a later word that does. */
function filterOptions() {
  const typed = getTyped();
  const options = [...getPicker().children];
  const findOptions = (text) => options.filter(({ dataset }) => typed.startsWith("/") && dataset.line.includes(text));
  let matches = findOptions(typed);
  if (!matches.length) matches = findOptions(typed.replace("/", " "));
  for (const option of options) option.hidden = !matches.includes(option);
  selectOption(matches.find(({ dataset }) => dataset.line === typed) ?? matches[0]);
}

function acceptOption(option) {
  getField().value = `${option.dataset.line} `;
  selectOption(null);
}

// app.js can replace the whole body, so the listeners are on the document.

document.addEventListener("input", ({ target }) => {
  if (target === getField()) filterOptions();
});

document.addEventListener("focusout", ({ target }) => {
  if (target === getField()) selectOption(null);
});

document.addEventListener("keydown", (event) => {
  if (event.target !== getField() || getPicker().hidden || event.isComposing || event.shiftKey) return;
  const selected = getSelected();
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) {
    const options = [...getPicker().children].filter((option) => !option.hidden);
    selectOption(options.at((options.indexOf(selected) + step) % options.length));
  } else if (event.key === "Tab" || (event.key === "Enter" && selected.dataset.line !== getTyped())) {
    acceptOption(selected);
  } else if (event.key === "Escape") {
    selectOption(null);
  } else {
    return;
  }
  event.preventDefault();
});

document.addEventListener("mousedown", (event) => {
  if (!event.target.closest("#commands")) return;
  event.preventDefault(); // The field keeps the focus.
  const option = event.target.closest("[role=option]");
  if (option) acceptOption(option);
});

// The reply may replace the control that was used.
document.addEventListener("submit", ({ target: form }) => {
  const log = form.closest(".conversation")?.querySelector(".log");
  if (!log) return;
  selectOption(null);
  // On a touch screen, focusing the field would cover the reply with a keyboard.
  (matchMedia("(pointer: coarse)").matches ? log : getField()).focus({ preventScroll: true });
});

// Moving the clock by a week takes a few seconds.
document.addEventListener("submit", ({ target: form }) => {
  if (form.matches(".demo-bar, .tour")) form.setAttribute("aria-busy", "true");
});

let sentLine = "";

// The field is emptied on sending, and not by the reply, because the next command may be half typed by then.
document.addEventListener("submit", (event) => {
  sentLine = event.target.id === "composer" && event.defaultPrevented ? getField().value : "";
  if (sentLine) getField().value = "";
});

document.addEventListener("reset", (event) => {
  if (event.target.id === "composer") event.preventDefault();
});

/** Put a line that could not be sent back into the field. */
function restoreFailedLine() {
  if (!document.getElementById("failure") || !sentLine) return;
  getField().value ||= sentLine;
  sentLine = "";
}

let newestId;

/** Scroll to the beginning of the bot's new messages, such as a card and its receipt, if they do not all fit. */
function showNewestMessage() {
  const newest = document.querySelector(".log .message:last-child");
  if (newest && newest.id !== newestId) {
    const log = newest.closest(".log");
    const first = log.querySelector(`[id="${newestId}"] ~ .message:has(.content)`) ?? newest;
    const height = newest.offsetTop + newest.offsetHeight - first.offsetTop;
    log.scrollTop = Math.min(0, log.clientHeight - height);
  }
  newestId = newest?.id;
}

new MutationObserver(restoreFailedLine).observe(document, { childList: true, subtree: true });
new MutationObserver(showNewestMessage).observe(document, { childList: true, subtree: true });
showNewestMessage();
