// Calls two gateways through the types that openapi-typescript has made from their descriptions.
// Arguments: the starter's URL, the URL of a service that returns its argument, and the token.
import { EventSource } from "eventsource";
import createClient from "openapi-fetch";
import type { paths as Seats } from "./seats.js";
import type { paths as Echo, components } from "./echo.js";

declare const process: { argv: string[] };
const [seatsUrl, echoUrl, token] = process.argv.slice(2);
const headers = { Authorization: `Bearer ${token}` };

const seats = createClient<Seats>({ baseUrl: seatsUrl, headers });
const params = { header: { "Idempotency-Key": "order-18" } };
for (const name of ["cy", "cy", "di"]) {
  const { data, error } = await seats.POST("/Seats/book", { params, body: { seat: "20F", name } });
  console.log(error ? `${error.title} ${error.outcome}` : data);
}
console.log((await seats.GET("/outcome", { params })).data?.result);
console.log((await seats.POST("/Seats/booked")).data?.["20F"]);
const proof = await seats.GET("/Seats/names/proof", { params: { query: { key: "20F" } } });
console.log(proof.data?.entries[0].value);

// The standard EventSource cannot send a header. This one also resumes after the last event when it reconnects.
const watch = new EventSource(`${seatsUrl}/Seats/names/watch`, {
  fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, ...headers } }),
});
const next = (type: string) => new Promise<MessageEvent>((resolve) => watch.addEventListener(type, resolve, { once: true }));
await next("start");
const changes = next("changes");
await seats.POST("/Seats/book", { params: { header: { "Idempotency-Key": "order-19" } }, body: { seat: "21A", name: "ed" } });
console.log(JSON.parse((await changes).data)[0].key);
watch.close();

const payment: components["schemas"]["Payment"] = {
  id: (2n ** 63n - 1n).toString(),
  huge: (-(2n ** 100n)).toString(),
  amount: "1234567890123456789.10",
  bytes: btoa("\x00\xff\xfe"),
  means: { Card: { digits: 4 } },
  note: null,
};
const echo = createClient<Echo>({ baseUrl: echoUrl, headers });
const { data } = await echo.POST("/Echo/echo", { body: { arg0: payment } });
console.log(JSON.stringify(data) === JSON.stringify(payment) ? "unchanged" : data);

for (const id of [Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER + 1]) {
  // @ts-expect-error A long is a string, so that no caller can round it.
  const unquoted: components["schemas"]["Payment"] = { ...payment, id };
  const { data, error } = await echo.POST("/Echo/echo", { body: { arg0: unquoted } });
  console.log(error ? error.status : data?.id);
}
