package io.kvorum.apiserver.admission;

/** The whole admission chain as the handlers see it; any thread. Each try to write asks once, first for changes, then for checks. */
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
