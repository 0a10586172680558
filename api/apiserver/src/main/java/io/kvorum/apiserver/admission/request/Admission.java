package io.kvorum.apiserver.admission.request;

/** The admission chain as the handlers use it. Each write attempt runs mutating admission once, then validating admission. Thread-safe. */
public interface Admission {
    /**
     * Runs mutating admission.
     *
     * @throws io.kvorum.apimachinery.status.ApiException if a plugin rejects the request
     */
    void change(AdmissionRequest request);

    /**
     * Runs validating admission on the object as it would be stored.
     *
     * @throws io.kvorum.apimachinery.status.ApiException if a plugin rejects the request
     */
    void check(AdmissionRequest request);
}
