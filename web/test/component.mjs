// Reaches into the components of `@folkmoot/react/web` on a page.
const json = JSON.stringify;

/** What a user sees and does in the component that the selector `box` finds. */
export function component(user, box) {
  const all = (selector) =>
    `[...document.querySelector(${json(box)})?.shadowRoot?.querySelectorAll(${json(selector)}) ?? []]`;
  const find = (selector, text = "") => `${all(selector)}.findLast((one) => one.textContent.includes(${json(text)}))`;
  const reads = (selector, text = "") => user.sees(find(selector, text), `${text} in ${selector}`);
  const act = (selector, text, call) =>
    user.sees(`((one) => one && (one.${call}, true))(${find(selector, text)})`, `${selector} with ${text}`);
  return {
    find,
    reads,
    lacks: (selector, text = "") => user.sees(`!${find(selector, text)}`, `the end of ${selector} ${text}`),
    texts: (selector) => user.browser.value(`${all(selector)}.map((one) => one.ariaLabel ?? one.textContent)`),
    click: (selector, text = "") => act(selector, text, "click()"),
    menu: (selector) =>
      act(
        selector,
        "",
        `dispatchEvent(new MouseEvent("contextmenu", { bubbles: true, composed: true, clientX: 400, clientY: 200 }))`,
      ),
    say: async (text) => {
      await act(".composer textarea", "", "focus()");
      await user.browser.insert(text);
      await act(".composer .send:enabled", "", "click()");
    },
  };
}
