"""What a part has measured, and how the page shows it."""

import json
import statistics
from dataclasses import asdict, dataclass, field
from pathlib import Path

from lab.workspace import require

RUNS = 3


@dataclass
class Results:
    is_trial: bool
    facts: dict[str, float | str] = field(default_factory=dict)
    """The settings of the part, and what it found once, such as the version of a peer."""
    figures: dict[str, dict[str, list[float]]] = field(default_factory=dict)
    """For each figure and each system, the values of the runs."""

    def setting(self, name: str, value: int, *, trial: int) -> int:
        """Returns the size or the duration to use, and notes it for the page."""
        self.facts[name] = chosen = trial if self.is_trial else value
        return chosen

    def add(self, figure: str, system: str, value: float) -> None:
        self.figures.setdefault(figure, {}).setdefault(system, []).append(value)
        print(f"  {figure}, {system}: {rounded(value)}", flush=True)

    def save(self, file: Path) -> None:
        """Writes the file whole or not at all."""
        for figure, systems in self.figures.items():
            require(all(len(values) == RUNS for values in systems.values()), f"{figure} lacks runs: {systems}")
        partial = file.with_suffix(".partial")
        partial.write_text(json.dumps(asdict(self), indent=2) + "\n")
        partial.replace(file)

    @staticmethod
    def load(file: Path) -> Results:
        return Results(**json.loads(file.read_text()))

    def fill(self, template: str) -> str:
        """Fills a section of the page. `{rows:,}` is a fact, and `{puts:isochrone nats isochrone/nats}` are three cells of a figure."""
        return template.format_map(self.facts | {name: Cells(systems) for name, systems in self.figures.items()})


@dataclass(frozen=True)
class Cells:
    systems: dict[str, list[float]]

    def __format__(self, columns: str) -> str:
        return " | ".join(median_and_range(self._values(column)) for column in columns.split())

    def _values(self, column: str) -> list[float]:
        system, _, divisor = column.partition("/")
        if divisor:
            return [a / b for a, b in zip(self.systems[system], self.systems[divisor], strict=True)]
        return self.systems[system]


def median_and_range(values: list[float]) -> str:
    return f"**{rounded(statistics.median(values))}** ({rounded(min(values))}–{rounded(max(values))})"


def rounded(value: float) -> str:
    """Shows three digits from 100 on, and two below, because the runs differ by more."""
    return f"{float(f'{value:.3g}'):,.0f}" if value >= 99.5 else f"{value:#.2g}".rstrip(".") if value >= 0.001 else "0"
