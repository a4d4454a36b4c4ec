import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import ARRAY, INET, JSONB

metadata = sa.MetaData()
sa.Table(
    "authors",
    metadata,
    sa.Column("id", sa.BigInteger, sa.Identity(), primary_key=True),
    sa.Column("name", sa.String(80), nullable=False, comment="as printed"),
    sa.Column("address", INET, unique=True),
    sa.Index("authors_name", sa.text("lower(name)"), unique=True),
)
sa.Table(
    "books",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("author", sa.ForeignKey("authors.id", ondelete="CASCADE"), index=True),
    sa.Column("price", sa.Integer, sa.CheckConstraint("price > 0")),
    sa.Column("gross", sa.Numeric, sa.Computed("price * 1.2", persisted=True)),
    sa.Column("state", sa.Enum("new", "sold", name="state"), server_default="new"),
    sa.Column("tags", ARRAY(sa.Text)),
    sa.Column("facts", JSONB),
    sa.Index("books_facts", "facts", postgresql_using="gin"),
    # second version: sa.Column("stock", sa.Integer, nullable=False, server_default="3"),
)
