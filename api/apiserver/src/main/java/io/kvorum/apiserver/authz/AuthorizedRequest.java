package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;

record AuthorizedRequest(RequestInfo request, Caller caller, RequestNotes notes) implements Authorized {}
