// The parser of the game's stock file.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { itemName, parseStock } from '../../examples/game/stockfile.js';

const token = { symbol: 'TUSD', decimals: 6 };
const keys = new Set(['arrow-', 'dragon-sword-', 'crown', 'cup-']);
const parse = (text) => parseStock(Buffer.from(text), token, keys);

test('a stock file can come from an editor, a shell or a spreadsheet', () => {
  const want = [{ name: 'arrow-', count: 100, amount: '500000' }, { name: 'crown', count: 1, amount: '' }];
  for (const text of [
    '# launch; day one\narrow-, 100, 0.5\n\ncrown,1,',
    '\ufeffName,Count,Price\r\n"arrow-","100","0.5"\r\ncrown,1,""\r\n,,\r\n',
    'name;count;price\rarrow-;100;0.5\rcrown;1;\r',
    Buffer.from('\ufeffarrow-\t100\t0.5\r\ncrown\t1\t\r\n', 'utf16le'),
    Buffer.from('\ufeffarrow-\t100\t0,5\ncrown\t1\t\n', 'utf16le').swap16(),
    'sep=;\r\nname;count;price;;\r\narrow-;100;0,50;;\r\ncrown;1;;;\r\n',
    '" arrow- ",100.00,"0,500"\ncrown,1,\n',
  ]) {
    assert.deepEqual(parse(text), want, `${text}`);
  }
});

test('a royalty is read as people and spreadsheets write a percentage', () => {
  for (const [text, royalty] of [
    ['name,count,price,royalty\narrow-,1,4,5%', 500],
    ['arrow-,1,4, 5 %', 500],
    ['arrow-,1,4,"2,5%"', 250],
    ['Name;Count;Price;Royalty;\narrow-;1;4;2,50\u00a0%;', 250],
    ['arrow-\t1\t4\t25.000%', 2500],
    ['arrow-,1,4,0%'],
    ['arrow-,1,4,0'],
    ['arrow-,1,4,'],
  ]) {
    assert.deepEqual(parse(text), [{ name: 'arrow-', count: 1, amount: '4000000', ...(royalty && { royalty }) }], text);
  }
});

test('a fault names its line and its remedy', () => {
  for (const [text, want] of [
    ['\narrow-,1,000,4', /line 2: .*comma within a number/],
    ['arrow-,1e3,4', /"1e3" is not a whole number/],
    ['arrow-,5,1,5', /royalty "5" has no percent sign/],
    ['crown,1,1,000', /comma within a number/],
    ['crown,1,25,000.00', /comma within a number/],
    ['arrow-,5,1,0.05', /royalty "0.05" has no percent sign/],
    ['arrow-;5;1;0,05', /royalty "0,05" has no percent sign/],
    ['arrow-,5,1,2,5%', /decimal comma splits/],
    ['arrow-,5,1,26%', /up to 25%/],
    ['arrow-,5,1,2.555%', /at most 2 decimals/],
    ['arrow-,5,5%', /price "5%" is not an amount/],
    ['arrow-;1.000;4', /"1.000" is not a whole number/],
    ['crown;1;1.250', /"1.250" can mean two amounts; write 1250 or 1.2500/],
    ['crown,1,"1,250"', /"1,250" can mean two amounts/],
    ['crown,1,"25', /line 1: write a name/],
    ['name,price,count\narrow-,5,100', /line 1: .*in this order/],
    ['arrow-,5,0', /price "0" is not an amount above 0/],
    ['Dragon Sword,5,1', /write dragon-sword-$/],
    ['arow-,5,1', /no card describes "arow-"/],
    [`arrow-${'x'.repeat(56)}-,10,1`, /1 to 64/],
    ['cup-,5,1', /prizes/],
    ['cup-7,1,1', /prizes/],
    ['crown,2,1', /one item/],
    ['arrow-,5,1\narrow-,5,2', /line 2.*shares its items/],
    ['arrow-3,1,9\narrow-,5,1', /line 2.*shares its items/],
    ['arrow-,100001,1', /at most 100000/],
  ]) {
    assert.throws(() => parse(text), want, text);
  }
});

test('only a comment may be in a legacy code page, and what copying leaves is named', () => {
  const saved = (text) => parseStock(Buffer.from(text, 'latin1'), token);

  assert.deepEqual(saved('# f\xfcr Zo\xeb\na-,12,0.5\n'), saved('a-,12,0.5\n'));
  assert.throws(() => saved('a-,12,0.5\n\xe9p\xe9e,1,2\n'), /line 2: .*save as CSV UTF-8/);
  assert.throws(() => parse('```\na-,12,0.5\n```'), /line 1: .*code fence/);
  assert.throws(() => parse('“a-”,12,0.5'), /line 1: .*typographic quote/);
});

test('a damaged file is refused, or has valid items that are all different', () => {
  const alphabet = Buffer.from('-,;\n"#0123 .\xff', 'latin1');
  for (let round = 0; round < 2000; round++) {
    const noise = createHash('sha256').update(`${process.env.SEED ?? 1} ${round}`).digest();
    const bytes = Buffer.from('a-,12,0.5\na-1-,3,2\na-01,1,\n');
    for (const k of [0, 2]) bytes[noise[k] % bytes.length] = alphabet[noise[k + 1] % alphabet.length];

    let lines = [];
    try {
      lines = parseStock(bytes, token);
    } catch (error) {
      assert.match(error.message, /^line \d: /, `${bytes}`);
    }

    const names = lines.flatMap(({ name, count }) => Array.from({ length: count }, (_, k) => itemName(name, k + 1)));
    assert.deepEqual([...new Set(names)].filter((name) => /^[\w.-]{1,64}$/.test(name)), names, `${bytes}`);
  }
});
