cases:
- {case: 'runtimeClassName added empty', responses: 'resource name may not be empty', reason: Upstream rejects it with a 500 and Kvorum with a 422.,
  source: the recorded response}
