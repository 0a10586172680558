package io.kvorum.registry.cache;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.store.StoreException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes stored values. Logs and skips an unreadable one, so that it does not break whole lists. Thread-safe.
 *
 * @param toJson throws {@link UnreadableValue}
 * @param failures translates failures of the store for API clients
 */
public record ValueReader(Function<KeyValue, Bytes> toJson, Function<StoreException, ApiException> failures) {
    private static final Logger LOG = LoggerFactory.getLogger(ValueReader.class);

    /** Returns the decoded object, or null if the value is unreadable. */
    @Nullable
    StoredObject read(KeyValue item) {
        try {
            return new StoredObject(item, toJson.apply(item));
        } catch (UnreadableValue e) {
            LOG.atWarn()
                    .addKeyValue("key", item.key())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to read a stored object; it is omitted from lists and can be deleted by name");
            return null;
        }
    }
}
