package io.kvorum.apiserver.authn;

import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;

/** An authenticated request. Only this package can create one. */
public sealed interface Authenticated permits AuthenticatedRequest {
    RequestInfo request();

    Caller caller();

    /** Facts that this and later stages collect for auditing. */
    RequestNotes notes();
}
