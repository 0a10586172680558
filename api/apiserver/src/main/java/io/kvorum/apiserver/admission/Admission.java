package io.kvorum.apiserver.admission;

/** The admission chain as the handlers use it. Each write attempt runs mutating admission once, then validating admission. Thread-safe. */
public interface Admission {
    /**
     * Lets every plugin change the object.
     *
     * @throws io.kvorum.apimachinery.status.ApiException when a plugin refuses
     */
    void change(AdmissionRequest request);

    /**
     * Lets every plugin check the object as it would be stored, and warn of it.
     *
     * @throws io.kvorum.apimachinery.status.ApiException when a plugin refuses
     */
    void check(AdmissionRequest request);

    /** Both at once, for what is not stored: connections, bindings. */
    default void admit(AdmissionRequest request) {
        change(request);
        check(request);
    }
}
