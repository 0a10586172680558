package io.kvorum.supervisor;

import io.kvorum.pki.ApiServerNames;
import java.util.List;

/** The names in the API servers' certificates. Thread-safe. */
public interface ServingNames {
    /** Returns the names that no agent's certificate may have. Throws if they cannot be determined. */
    ApiServerNames reserved();

    /** Records that an authenticated client reached this server by this name or address. */
    void learn(String host, JoinClient client);

    /** Returns names that never change. */
    static ServingNames fixed(List<String> names) {
        return new ServingNames() {
            @Override
            public ApiServerNames reserved() {
                return new ApiServerNames(names);
            }

            @Override
            public void learn(String host, JoinClient client) {}
        };
    }
}
