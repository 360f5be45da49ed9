"""The function that decides the fate of a wish, against docs/spec/vectors/wishes.json."""

import ast
import inspect
import json
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from paradox import Status, _outboxstate

ROWS = json.loads((Path(__file__).parents[3] / "docs/spec/vectors/wishes.json").read_text())["rows"]


def event_of(e: dict[str, Any]) -> _outboxstate.Event:
    if "hint" in e:
        return _outboxstate.Hint(e["hint"])
    if "proof" in e:
        return _outboxstate.Proof(e["proof"], Status("", "settled"))
    if e["call"] == "repeat":
        return _outboxstate.Repeat(tuple(e.get("renews", ())))
    if e["call"] == "correct":
        return _outboxstate.Correct()
    return _outboxstate.Restart() if e["call"] == "restart" else _outboxstate.OtherKey(e["told"])


def failures(step: Any) -> Iterator[str]:
    for row in ROWS:
        record, wanted = row["record"], row["want"]
        for stage in record["stages"]:
            wish = _outboxstate.Wish(stage, tuple(record.get("renews", ())), record.get("cancel", False))
            after = _outboxstate.Wish(
                wanted.get("stage", stage), tuple(wanted.get("renews", wish.renews)), wish.cancel
            )
            got, want = step(wish, event_of(row["event"])), (after, wanted["actions"])
            if got != want:
                yield f"{row['name']}: from {wish}: got {got}, want {want}"


def mutations(tree: ast.AST) -> Iterator[str]:
    """Removes one condition of a tree at a time, and describes it while it is removed."""
    for node in list(ast.walk(tree)):
        for field in ("test", "guard"):
            if condition := getattr(node, field, None):
                for value in (False, True):
                    setattr(node, field, ast.copy_location(ast.Constant(value), condition))
                    yield f"line {condition.lineno}: {ast.unparse(condition)} is always {value}"
                setattr(node, field, condition)

        if isinstance(node, ast.BoolOp):
            parts, neutral = node.values, isinstance(node.op, ast.And)
        elif isinstance(node, ast.Compare) and isinstance(node.comparators[0], ast.Tuple):
            parts, neutral = node.comparators[0].elts, False
        else:
            continue
        for k, part in enumerate(parts):
            parts[k] = ast.copy_location(ast.Constant(neutral), part)
            yield f"line {part.lineno}: without {ast.unparse(part)}"
            parts[k] = part


class Wishes(unittest.TestCase):
    def test_every_row_holds(self) -> None:
        self.assertEqual(list(failures(_outboxstate.step)), [])

    def test_each_condition_has_a_row_that_fails_without_it(self) -> None:
        tree = ast.parse(inspect.getsource(_outboxstate))
        tree.body = [node for node in tree.body if isinstance(node, ast.FunctionDef)]

        unnoticed = []
        for mutation in mutations(tree):
            names = dict(vars(_outboxstate))
            exec(compile(tree, "mutant", "exec"), names)
            try:
                if not any(failures(names["step"])):
                    unnoticed.append(mutation)
            except KeyError:  # The mutant has looked for the final report of an open wish.
                continue
        self.assertEqual(unnoticed, [])
