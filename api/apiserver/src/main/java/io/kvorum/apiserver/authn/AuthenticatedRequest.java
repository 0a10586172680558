package io.kvorum.apiserver.authn;

import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;

record AuthenticatedRequest(RequestInfo request, Caller caller, RequestNotes notes) implements Authenticated {}
