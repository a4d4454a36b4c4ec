// Uses pgx, and prints what it gets.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func show(rows pgx.Rows, err error) {
	check(err)
	fmt.Println(must(pgx.CollectRows(rows, pgx.RowToMap)))
}

func main() {
	time.Local = time.UTC
	ctx := context.Background()
	conn := must(pgx.Connect(ctx, ""))
	defer conn.Close(ctx)
	check(conn.Ping(ctx))
	conn.TypeMap().RegisterType(must(conn.LoadType(ctx, "mood")))

	tx := must(conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.Serializable}))
	fmt.Println(must(tx.CopyFrom(ctx, pgx.Identifier{"customers"},
		[]string{"email", "mood", "tags", "extra", "created"},
		pgx.CopyFromRows([][]any{
			{"ada@example.com", "busy", []string{"a", "b"}, map[string]int{"n": 1}, time.Unix(1e9, 1000)},
			{"bob@example.com", nil, nil, nil, time.Unix(0, 0)},
		}))))
	nested := must(tx.Begin(ctx))
	_, err := nested.Exec(ctx, "INSERT INTO orders (customer, total) VALUES ($1, $2)", 1, -1)
	var failure *pgconn.PgError
	if errors.As(err, &failure) {
		fmt.Println(failure.Code, failure.ConstraintName)
	}
	check(nested.Rollback(ctx))

	batch := &pgx.Batch{}
	batch.Queue("INSERT INTO orders (customer, number, total, token) VALUES ($1, $2, $3, $4)", 1, 7, 2.5, [16]byte{1})
	batch.Queue("UPDATE orders SET total = total * $1 WHERE customer = $2", 3, 1)
	check(tx.SendBatch(ctx, batch).Close())
	check(tx.Commit(ctx))

	for _, mode := range []pgx.QueryExecMode{
		pgx.QueryExecModeCacheStatement, pgx.QueryExecModeDescribeExec,
		pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol,
	} {
		show(conn.Query(ctx, "SELECT * FROM customers WHERE id = ANY($1) ORDER BY id", mode, []int32{1, 2}))
		show(conn.Query(ctx, "SELECT total::float8, token FROM orders WHERE number = $1", mode, 7))
	}
	check(conn.DeallocateAll(ctx))
}
