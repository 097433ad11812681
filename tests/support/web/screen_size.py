"""Counting the words and controls that a page shows. Text for screen readers is not counted."""

from playwright.async_api import Page

_COUNT_SCRIPT = r"""(root, isUnscrolled) => {
    const isShown = (element, box) => {
        if (!element.checkVisibility() || element.closest(".unseen, .skip, .avatar") || !box.width) return false;
        const hit = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
        return !isUnscrolled || element.contains(hit);
    };
    const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    const range = new Range(), words = [];
    while (texts.nextNode()) {
        for (const {0: word, index} of texts.currentNode.data.matchAll(/[\p{L}\d]\S*/gu)) {
            range.setStart(texts.currentNode, index);
            range.setEnd(texts.currentNode, index + word.length);
            if (isShown(texts.currentNode.parentElement, range.getBoundingClientRect())) words.push(word);
        }
    }
    const controls = [...root.querySelectorAll("a, button, summary, input, select, textarea")]
        .filter(control => isShown(control, control.getBoundingClientRect()));
    return [words, controls.map(control => control.ariaLabel ?? control.innerText)];
}"""


async def check_screen_size(page: Page, max_words: int, max_controls: int, *, is_unscrolled: bool = False) -> None:
    """Assert that the dialog or main content, or with `is_unscrolled` the first screen, is within its budget."""
    words, controls = await page.locator("body" if is_unscrolled else "dialog[open], main, [role=main]").first.evaluate(
        _COUNT_SCRIPT, is_unscrolled
    )
    assert len(words) <= max_words, " ".join(words)
    assert len(controls) <= max_controls, " | ".join(controls)
