"""Creates tables with SQLAlchemy, uses them through its ORM, reflects them, and prints the results."""

import decimal
import enum
import uuid

import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql


class Level(enum.Enum):
    guest = 1
    member = 2


class Base(orm.DeclarativeBase):
    pass


class Author(Base):
    __tablename__ = "authors"
    id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    name: orm.Mapped[str] = orm.mapped_column(sa.String(40), unique=True, comment="As printed")
    level: orm.Mapped[Level] = orm.mapped_column(server_default="guest")
    profile = orm.mapped_column(postgresql.JSONB)
    books: orm.Mapped[list["Book"]] = orm.relationship(cascade="all, delete", order_by="Book.title")


class Book(Base):
    __tablename__ = "books"
    __table_args__ = (sa.CheckConstraint("price >= 0", name="price_is_positive"),)
    id: orm.Mapped[uuid.UUID] = orm.mapped_column(primary_key=True, default=uuid.uuid4)
    author_id: orm.Mapped[int] = orm.mapped_column(sa.ForeignKey("authors.id"), index=True)
    title: orm.Mapped[str]
    price: orm.Mapped[decimal.Decimal] = orm.mapped_column(sa.Numeric(6, 2))


def use(session):
    for n, name in enumerate(["Ann", "Ben", "Cleo"]):
        books = [Book(title=f"{name} {i}", price=n + i) for i in range(n + 1)]
        session.add(Author(name=name, profile={"age": 30 + n}, books=books))
    session.commit()
    for load in orm.selectinload, orm.joinedload, orm.subqueryload:
        query = sa.select(Author).options(load(Author.books)).order_by(Author.id).limit(2).offset(1)
        print([(a.name, a.level, [b.title for b in a.books]) for a in session.scalars(query).unique()])
        session.expunge_all()
    prices = sa.select(Author.name, sa.func.avg(Book.price)).join(Author.books).group_by(Author.name)
    print(session.execute(prices.having(sa.func.count() > 1).order_by(Author.name)).all())
    print(session.query(Author).filter(Author.books.any(Book.title.endswith("1")),
                                       Author.profile["age"].as_integer() > 31).count())
    upsert = postgresql.insert(Author).values(name="Ann").on_conflict_do_update(
        index_elements=["name"], set_={"level": Level.member})
    print(session.execute(upsert.returning(Author.id, Author.level)).all())
    try:
        with session.begin_nested():
            session.execute(sa.update(Book).values(price=Book.price - 1))
    except sa.exc.IntegrityError as error:
        print(error.orig.diag.constraint_name)
    session.delete(session.get(Author, 3, with_for_update=True))
    session.commit()
    print(session.scalars(sa.select(Book.title).order_by(Book.title)).all())


def reflect(inspector, schema):
    print(inspector.get_view_names(schema), sorted(inspector.get_sequence_names(schema)))
    print(inspector.get_enums(schema))
    for table in sorted(inspector.get_table_names(schema)):
        print(table, inspector.get_table_comment(table, schema))
        print(inspector.get_pk_constraint(table, schema))
        for get in (inspector.get_columns, inspector.get_foreign_keys, inspector.get_indexes,
                    inspector.get_unique_constraints, inspector.get_check_constraints):
            print(*get(table, schema), sep="\n")


engine = sa.create_engine("postgresql+psycopg://")
Base.metadata.create_all(engine)
with orm.Session(engine) as session:
    use(session)
print(sa.inspect(engine).get_schema_names())
reflect(sa.inspect(engine), None)
reflect(sa.inspect(engine), "archive")
reflected = sa.MetaData()
reflected.reflect(engine, views=True)
print([table.name for table in reflected.sorted_tables])
Base.metadata.drop_all(engine)
print(sorted(sa.inspect(engine).get_table_names()))
