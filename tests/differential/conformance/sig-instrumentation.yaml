"Events API should delete a collection of events": events/grouped_delete_collection
"Events API should ensure that an event can be fetched, patched, deleted, and listed": events/grouped_lifecycle
"Events should delete a collection of events": events/core_delete_collection
"Events should manage the lifecycle of an event": events/core_lifecycle
