// Calls the starter with a generated client: go run client.go URL TOKEN
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"

	_ "example/kv" // Only to show that the sample store's client compiles, too.
	"example/seats"
)

func must[T any](result T, _ *http.Response, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func main() {
	config := seats.NewConfiguration()
	config.Servers[0].URL = os.Args[1]
	api := seats.NewAPIClient(config).DefaultAPI
	ctx := context.WithValue(context.Background(), seats.ContextAccessToken, os.Args[2])

	book := api.SeatsBook(ctx).IdempotencyKey("order-1")
	for attempt := 0; attempt < 2; attempt++ {
		fmt.Println(must(book.SeatsBookRequest(*seats.NewSeatsBookRequest("12A", "ann")).Execute()))
	}
	_, conflict, _ := book.SeatsBookRequest(*seats.NewSeatsBookRequest("12A", "bob")).Execute()
	fmt.Println(conflict.StatusCode)

	for _, entry := range must(api.SeatsNamesRead(ctx).Prefix("12").Execute()).Entries {
		fmt.Println(entry.Key, entry.Value)
	}
	fmt.Println(must(api.SeatsBooked(ctx).Execute()))
}
