"""An application of SQLAlchemy for MultiMasterSqlTest. It prints what its commits have done."""
import itertools
import random
import sys
import time

from sqlalchemy import ARRAY, Text, create_engine, func, text, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

COMMITS = 100
address, visitor, seed = sys.argv[1:]
random.seed(seed)
engine = create_engine(f"postgresql+psycopg://postgres@{address}/isochrone")


class Base(DeclarativeBase):
    pass


class Site(Base):
    __tablename__ = "sites"
    id: Mapped[int] = mapped_column(primary_key=True)
    title: Mapped[str] = mapped_column(index=True)
    views: Mapped[int] = mapped_column(default=0)
    visits: Mapped[list[str] | None] = mapped_column(ARRAY(Text))


def create():
    Base.metadata.create_all(engine)
    with Session(engine) as session:
        session.add_all(Site(title=f"first{i}") for i in range(4))
        session.commit()
        session.execute(text("ALTER TABLE sites SET (policy = 'merge', counters = 'views', sets = 'visits')"))
        session.commit()


def visit(session, name):
    site = session.get(Site, random.randint(1, 4))
    old_title = site.title
    site.views = Site.views + 1
    site.visits = func.array_append(Site.visits, name)
    retitle = update(Site).where(Site.id == site.id, Site.title == old_title).values(title=name)
    titles = [name] if random.random() < 0.3 and session.execute(retitle).rowcount else []
    if random.random() < 0.1:
        titles.append(name + "/new")
        session.add(Site(title=titles[-1]))
    session.flush()
    if random.random() < 0.1:
        session.rollback()
        print("undone", name)
        return False
    if name in titles:
        print("replaced", old_title)  # The commit may take effect without an answer.
    session.commit()
    print("visited", name)
    for title in titles:
        print("titled", title)
    return True


def run():
    numbers = itertools.count()
    commits = 0
    while commits < COMMITS:
        try:
            with Session(engine) as session:
                commits += visit(session, f"{visitor}/{next(numbers)}")
        except OperationalError:
            time.sleep(0.2)  # A node is down.


create() if visitor == "create" else run()
