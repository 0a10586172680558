package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;

/** An authorized request. Only this package can create one. */
public sealed interface Authorized permits AuthorizedRequest {
    RequestInfo request();

    Caller caller();

    /** Facts that the stages collect for auditing. */
    RequestNotes notes();
}
