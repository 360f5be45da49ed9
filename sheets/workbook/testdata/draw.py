"""Draws lists of bills, and saves each with openpyxl and with XlsxWriter: draw.py DIRECTORY SEED LISTS [ROWS].

A cell is empty only where a merge covers it, and exactly the hidden rows have "next" under Week. So the CSV of a
workbook shows all that its user sees. With ROWS, each list has that many rows and no cell that stops a plan.
"""

import random
import sys
from dataclasses import dataclass, field

import openpyxl
import xlsxwriter

Cell = tuple[str | float, str]  # a value and its format
TITLES = ["Vendor", "Amount", "Status", "Paid", "Week", "Invoice No", "Date", "Note"]
VENDOR, AMOUNT, STATUS, PAID, WEEK = range(5)
FORMATS = ["0.00", "#,##0.00", "0", "0.0", "#,##0.00_);[Red](#,##0.00)", '"$"#,##0.00', '0.000 "USD"']


@dataclass
class Sheet:
    rows: list[list[Cell]]
    merges: list[tuple[int, int]] = field(default_factory=list)  # the row and column of the upper of two cells

    def hidden(self) -> list[int]:
        return [k for k, row in enumerate(self.rows) if row[WEEK][0] == "next"]


def plain(value: str | float) -> Cell:
    return value, "General"


def draw_row(rng: random.Random, number: int, odd: float) -> list[Cell]:
    """Returns a bill, in which each deciding cell is unusual with the probability odd."""

    def pick(usual: Cell, *others: Cell) -> Cell:
        return rng.choice(others) if rng.random() < odd else usual

    amount = rng.randrange(1000, 5_000_000) / rng.choice([1, 100, 1000])
    style = rng.choice(FORMATS)
    date = 46000 + rng.randrange(365), rng.choice(["d.m", "d", "yyyy", "dd/mm/yyyy", "d-mmm"])
    formulas = (f"={amount}/3+1", style), (f"={amount}*1.19", style), ("=1/0", style)

    return [
        pick(plain(rng.choice(["Acme", "Bolt", "Cork"])), plain('="Ac"&"me"')),
        pick((amount, style), date, plain(f"{amount:,.2f}"), plain("1,234"), *formulas),
        pick(plain(rng.choice(["Open", "Open", "Paid"])), plain('="Paid"'), plain('="Open"'), plain("=NA()")),
        pick(plain(0), plain("=1-1"), plain("=2-2"), plain("=0.25+0.25"), date),
        plain(rng.choice(["this", "this", "this", "next"])),
        plain(f"N-{number}"),
        date,
        plain(rng.choice([f"delivery {number}", "=1/0", "=A1"])),
    ]


def draw(rng: random.Random, rows: int, odd: float) -> Sheet:
    sheet = Sheet([[plain(title) for title in TITLES], *(draw_row(rng, k + 1, odd) for k in range(rows))])

    for top in range(1, rows, 2):
        columns = rng.choice([[], [], [VENDOR], [STATUS], [VENDOR, AMOUNT, STATUS]])
        sheet.merges += [(top, column) for column in columns]
        if AMOUNT in columns:
            sheet.rows[top + 1][WEEK] = sheet.rows[top][WEEK]

    return sheet


def save_with_openpyxl(sheet: Sheet, path: str) -> None:
    book = openpyxl.Workbook()
    page = book.active

    for y, row in enumerate(sheet.rows, 1):
        for x, (value, style) in enumerate(row, 1):
            page.cell(y, x, value).number_format = style
    for y, x in sheet.merges:
        page.merge_cells(start_row=y + 1, end_row=y + 2, start_column=x + 1, end_column=x + 1)
    for y in sheet.hidden():
        page.row_dimensions[y + 1].hidden = True

    book.save(path)


def save_with_xlsxwriter(sheet: Sheet, path: str) -> None:
    with xlsxwriter.Workbook(path) as book:
        page = book.add_worksheet()
        styles = {code: book.add_format({"num_format": code}) for code in {c[1] for row in sheet.rows for c in row}}
        covered = {(y + 1, x) for y, x in sheet.merges}

        for y, x in sheet.merges:
            page.merge_range(y, x, y + 1, x, "")
        for y, row in enumerate(sheet.rows):
            for x, (value, style) in enumerate(row):
                if (y, x) not in covered:
                    page.write(y, x, value, styles[style])
        for y in sheet.hidden():
            page.set_row(y, options={"hidden": True})


def main(directory: str, seed: str, lists: str, rows: str = "") -> None:
    rng = random.Random(seed)

    for k in range(int(lists)):
        sheet = draw(rng, int(rows), 0) if rows else draw(rng, rng.randrange(2, 9), rng.choice([0, 0.1, 0.2]))
        save_with_xlsxwriter(sheet, f"{directory}/{k}-xlsxwriter.xlsx")
        if not rows:  # It takes quadratic time to merge cells.
            save_with_openpyxl(sheet, f"{directory}/{k}-openpyxl.xlsx")


if __name__ == "__main__":
    main(*sys.argv[1:])
