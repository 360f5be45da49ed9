"""Prints what the Python package in a directory offers to programs, one fact per line.

`make compat` compares the facts of a release with those of the checkout.

    python tools/python/exports.py clients/python
"""

import importlib
import inspect
import pkgutil
import sys
from collections.abc import Callable, Iterator
from types import ModuleType

PACKAGE = "paradox"


def is_ours(value: object) -> bool:
    """Reports whether the package defines a class or a function."""
    return str(getattr(value, "__module__", "")).partition(".")[0] == PACKAGE


def call_facts(name: str, function: Callable[..., object]) -> Iterator[str]:
    """Yields the ways in which a function can be called."""
    parameters = inspect.signature(function).parameters.values()
    positional = [p for p in parameters if p.kind in (p.POSITIONAL_ONLY, p.POSITIONAL_OR_KEYWORD)]
    required = sum(p.default is p.empty and p.kind not in (p.VAR_POSITIONAL, p.VAR_KEYWORD) for p in parameters)

    for count in range(required, len(parameters) + 1):
        yield f"{name} takes {count} arguments"
    for index, parameter in enumerate(positional, 1):
        yield f"{name} takes {parameter.name} as argument {index}"
    for parameter in parameters:
        yield f"{name} takes {parameter.name}"


def facts(name: str, value: object) -> Iterator[str]:
    """Yields the facts of a constant, a function, or a class with its members."""
    yield name
    if inspect.isroutine(value) and is_ours(value):
        yield from call_facts(name, value)
    if not inspect.isclass(value):
        return

    for base in value.__mro__[1:]:
        yield f"{name} is a {base.__name__}"
    for base in filter(is_ours, value.__mro__):
        for member in {*vars(base), *inspect.get_annotations(base)}:
            if member == "__init__" or not member.startswith("_"):
                yield from facts(f"{name}.{member}", getattr(value, member, None))


def exports(module: ModuleType) -> Iterator[tuple[str, object]]:
    """Yields what a module defines or lists in __all__, where the alias of a name that has moved belongs."""
    for name, value in vars(module).items():
        defined = getattr(value, "__module__", None) == module.__name__ or name.isupper()
        if name in getattr(module, "__all__", ()) or (defined and not name.startswith("_")):
            yield name, value


def main() -> None:
    """Prints the facts of the package in the directory that the command line names."""
    sys.path.insert(0, sys.argv[1])
    package = importlib.import_module(PACKAGE)
    inner = (m.name for m in pkgutil.iter_modules(package.__path__) if not m.name.startswith("_"))

    for module in (package, *(importlib.import_module(f"{PACKAGE}.{name}") for name in inner)):
        for name, value in exports(module):
            print(*facts(f"{module.__name__}.{name}", value), sep="\n")


if __name__ == "__main__":
    main()
