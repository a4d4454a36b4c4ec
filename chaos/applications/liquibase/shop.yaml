databaseChangeLog:
  - changeSet:
      id: shop
      author: test
      changes:
        - createTable:
            tableName: authors
            columns:
              - column: {name: id, type: bigint, autoIncrement: true, constraints: {primaryKey: true}}
              - column: {name: name, type: varchar(80), constraints: {nullable: false, unique: true}}
        - createTable:
            tableName: books
            columns:
              - column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}
              - column: {name: author, type: bigint, constraints: {references: authors(id), foreignKeyName: books_author}}
              - column: {name: title, type: text}
        - insert: {tableName: books, columns: [column: {name: title, value: Tea}]}
  - changeSet:
      id: stock
      author: test
      preConditions: [foreignKeyConstraintExists: {foreignKeyTableName: books, foreignKeyName: books_author}]
      changes:
        - addColumn: {tableName: books, columns: [column: {name: stock, type: int, defaultValueNumeric: 3}]}
        - createIndex: {tableName: books, indexName: books_stock, columns: [column: {name: stock}]}
        - createView: {viewName: shelf, selectQuery: "SELECT title, stock FROM books"}
