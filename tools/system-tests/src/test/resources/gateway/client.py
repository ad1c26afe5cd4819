"""Calls the starter with a generated client, and follows a watch with requests: client.py URL TOKEN"""
import json
import sys

import kv  # Only to show that the sample store's client loads, too.
import requests
import seats

url, token = sys.argv[1:]
api = seats.DefaultApi(seats.ApiClient(seats.Configuration(host=url, access_token=token)))

for attempt in range(2):
    print(api.seats_book("order-1", seats.SeatsBookRequest(seat="12A", name="ann")))
try:
    api.seats_book("order-1", seats.SeatsBookRequest(seat="12A", name="bob"))
except seats.ApiException as e:
    print(e.status)

watch = requests.get(url + "/Seats/names/watch", headers={"Authorization": "Bearer " + token}, stream=True)
events = (json.loads(line[5:]) for line in watch.iter_lines(decode_unicode=True) if line.startswith("data:"))
next(events)  # The start.
api.seats_book("order-2", seats.SeatsBookRequest(seat="14C", name="Zoë\u2028Åberg\x85"))

cursor = None
while True:
    page = api.seats_names_read(cursor=cursor, limit=1)
    print(*(entry.key for entry in page.entries))
    cursor = page.next
    if cursor is None:
        break

print(next(events) == [{"key": "14C", "value": "Zoë\u2028Åberg\x85"}])
