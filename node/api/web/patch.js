// Changes a part of a page into a newer version of it. Whatever is in both stays in place, and with it the focus, the
// selection and the scrolling. Forms, and the elements with the attribute data-keep, are left as they are.

/** The length from which a list that holds its rows in place takes no new ones. */
const maxHeldRows = 200;

/** @param {Node} node */
const isKept = (node) => node instanceof Element && node.matches("form, [data-keep]");

/**
 * Returns what a node has in common with its newer version. Nodes with equal keys are paired in their order.
 * @param {Node} node
 */
function keyOf(node) {
  if (!(node instanceof Element)) return node.nodeName;
  const holdsForm = node.querySelector("form") !== null;
  return `${node.nodeName} ${node.getAttribute("data-key") ?? (node.id || (holdsForm ? "with a form" : ""))}`;
}

/**
 * Makes an element's children like some others. It takes those that are new.
 * @param {Element} parent
 * @param {Node[]} children
 */
export function patchChildren(parent, children) {
  /** @type {Map<string, ChildNode[]>} */
  const unpaired = new Map();
  for (const old of parent.childNodes) unpaired.set(keyOf(old), [...(unpaired.get(keyOf(old)) ?? []), old]);

  const next = children.map((child) => {
    const old = unpaired.get(keyOf(child))?.shift();
    if (old) patch(old, child);
    return old ?? child;
  });
  for (const gone of [...unpaired.values()].flat()) if (gone.nodeName !== "FORM") gone.remove();

  const wanted = new Set(next);
  let place = parent.firstChild;
  for (const node of next) {
    while (place && !wanted.has(place)) place = place.nextSibling; // a form that the newer version lacks
    if (node === place) place = place.nextSibling;
    else parent.insertBefore(node, place);
  }
}

/**
 * Updates a list whose rows have actions. Its rows keep their order while they are the same ones. While the pointer
 * or the focus is on the list, no row moves: one that has gone is disabled in its place, and new ones come last.
 * @param {Element} list
 * @param {Element} now
 */
function patchSteadily(list, now) {
  const rows = new Map([...now.children].map((row) => [keyOf(row), row]));
  const isSame = rows.size === list.children.length && [...list.children].every((row) => rows.has(keyOf(row)));
  const isInUse = list.matches(":hover, :focus-within") && list.querySelector("[data-key]") !== null;
  if (!isSame && !isInUse) return patchChildren(list, [...now.childNodes]);

  for (const row of list.children) {
    const newer = rows.get(keyOf(row));
    if (newer) patch(row, newer);
    else row.setAttribute("inert", "");
    rows.delete(keyOf(row));
  }
  if (list.children.length < maxHeldRows) list.append(...rows.values());
}

/**
 * Makes a node like a newer version of it.
 * @param {Node} old
 * @param {Node} now is of the same type, and is used up.
 */
export function patch(old, now) {
  if (isKept(old)) return;
  if (!(old instanceof Element && now instanceof Element)) {
    if (old.nodeValue !== now.nodeValue) old.nodeValue = now.nodeValue;
    return;
  }

  for (const name of old.getAttributeNames()) if (!now.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of now.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.hasAttribute("data-steady")) patchSteadily(old, now);
  else patchChildren(old, [...now.childNodes]);
}
