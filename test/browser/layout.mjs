// Finds text that a person cannot read in full.

/**
 * Runs in a page, and returns its faults: text over other text, text beyond the screen or its button, and a number that
 * is cut or broken across lines.
 * @returns {string[]}
 */
export function layoutFaults () {
  const slack = 1.5 // pixels of rounding
  const isOutside = (inner, outer) => inner.left < outer.left - slack || inner.right > outer.right + slack
  const screen = { left: 0, right: document.documentElement.clientWidth }
  const faults = []
  const drawn = []

  function * words () {
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
    while (walker.nextNode()) {
      const node = walker.currentNode
      // The network's hash is shortened on purpose.
      if (!node.parentElement.checkVisibility() || node.parentElement.closest('option, .title .mono')) continue

      for (const { 0: text, index } of node.data.matchAll(/[^ \n]+/g)) {
        const range = new Range()
        range.setStart(node, index)
        range.setEnd(node, index + text.length)
        yield { text, parent: node.parentElement, boxes: [...range.getClientRects()].filter((box) => box.width > 0) }
      }
    }
  }

  function * frames (element) {
    yield screen
    for (let e = element; e; e = e.parentElement) {
      if (getComputedStyle(e).overflowX !== 'visible' || e.matches('button, .tile, section')) yield e.getBoundingClientRect()
    }
  }

  // The boxes of neighbouring lines can share their edges.
  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > slack &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > Math.min(a.height, b.height) / 3

  for (const { text, parent, boxes } of words()) {
    const isNumber = /^[+−]?\d[\d.,]*$/.test(text)
    if (isNumber && boxes.some((box) => box.top > boxes[0].top + box.height / 2)) faults.push(`${text} is broken across lines`)

    const layer = parent.closest('.dock') // It floats above the page.
    for (const box of boxes) {
      if ([...frames(parent)].some((frame) => isOutside(box, frame))) faults.push(`${text} is cut`)

      const other = drawn.find((earlier) => earlier.layer === layer && overlap(earlier.box, box))
      if (other) faults.push(`${text} overlaps ${other.text}`)
      drawn.push({ text, box, layer })
    }
  }

  for (const input of document.querySelectorAll('[inputmode=decimal]')) {
    if (input.scrollWidth > input.clientWidth + slack) faults.push(`${input.value} is cut in its field`)
  }
  return faults
}
