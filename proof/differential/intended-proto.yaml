cases:
- {case: '^watch .*sendInitialEvents=true.*allowWatchBookmarks=true', responses: '^accepted \| accepted', source: the ERROR event of the recorded response,
  reason: "Upstream ends the watch with a 500, because its etcd is too old for progress requests. WatchingTest covers streaming lists."}
- {case: '^apply Merge: \{.free.: 1\}', responses: 'expected map', reason: Upstream rejects it with a 500 and Kvorum with a 422., source: the recorded response}
- {case: '^apply the scale$', responses: 'request to convert CR', reason: Upstream fails with a 500., source: the recorded response}
- {case: 'a taken health port', responses: 'failed to allocate requested HealthCheck', reason: Upstream rejects it with a 500 and Kvorum with a 422.,
  source: the recorded response}
fields:
- {case: 'metadata\.selfLink added', path: '^\.metadata\.selfLink$', reason: Upstream returns it from a dry run but never stores it., source: the same request without dryRun}
