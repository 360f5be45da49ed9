"""Fails if the modules of a package import each other in a circle. Imports for types and inside functions count too.

    python tools/python/cycles.py clients/python/paradox
"""

import ast
import graphlib
import importlib.util
import sys
from collections.abc import Container, Iterator
from pathlib import Path


def imports(file: Path, package: str, modules: Container[str]) -> Iterator[str]:
    """Yields the modules that a file of a package imports."""
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            names = (f"{source}.{alias.name}" for alias in node.names)
            yield from (name if name in modules else source for name in names)


def main() -> None:
    """Checks the package in the directory that the command line names."""
    root = Path(sys.argv[1])

    def dotted(path: Path) -> str:
        return ".".join(path.relative_to(root.parent).with_suffix("").parts).removesuffix(".__init__")

    files = {dotted(file): file for file in sorted(root.rglob("*.py"))}
    if not files:
        sys.exit(f"{root} has no Python files")

    graph = {name: list(imports(file, dotted(file.parent), files)) for name, file in files.items()}
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        sys.exit(f"imports must point one way: {' imports '.join(reversed(error.args[1]))}")


if __name__ == "__main__":
    main()
