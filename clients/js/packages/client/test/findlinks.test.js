import assert from 'node:assert/strict';
import { test } from 'node:test';

import { findLinks } from '@phantom-paradox/client';

import { load } from '../../core/test/vectors.js';

const { valid } = load('docs/spec/vectors/bids.json');

test('links are found in any text', () => {
  for (const link of [valid[0].link, valid[0].lot, valid[2].link]) {
    const data = link.slice(link.indexOf('#'));
    const marks = [...' \n.,;:!?()[]<>"\'*_-/&%\\“。'];
    const texts = [
      ...marks.flatMap((before) => marks.map((after) => `My bid:${before}${link}${after}Thanks`)),
      data.slice(1), link.replaceAll('&', '&amp;'), link.replaceAll('&', '\\u0026'), `https://mail.example/?url=${encodeURIComponent(link)}&source=mail`,
      encodeURIComponent(link).replace(/%../g, (escape) => escape.toLowerCase()), encodeURIComponent(encodeURIComponent(link)),
      link.replaceAll('&', '&#38;').replaceAll('=', '&#x3D;'), link.replaceAll('=', '\\u003d'), link.replaceAll('&', '&amp;amp;'),
    ];
    for (const text of texts) assert.deepEqual(findLinks(`${text} or ${text}`), [data, data], text);
  }
});

test('a part of a link is found, so that it can be reported', () => {
  const { link } = valid[0];
  for (const part of [link.slice(0, 100), link.slice(100), link.slice(0, -40)]) {
    assert.equal(findLinks(`I offer ${part}.`).length, 1, part);
  }
});
