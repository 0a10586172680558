package io.kvorum.site;

import io.kvorum.certificates.BackupKeyRecord;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Sha256;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.store.Store;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Encrypts the site's settings, which include secrets, with a key that a snapshot does not reveal and a token rotation keeps. Thread-safe. */
public record SettingsCipher(Store store, Supplier<String> password) {
    private record Values(Map<String, List<String>> values) {}

    public String encrypt(Map<String, List<String>> values) throws IOException {
        return BootstrapCipher.encrypt(key(), ServerJson.write(new Values(values)));
    }

    public Map<String, List<String>> decrypt(String text) throws IOException {
        return text.isEmpty()
                ? Map.of()
                : ServerJson.read(
                                BootstrapCipher.decrypt(key(), text)
                                        .orElseThrow(() -> new IOException(
                                                "the site's settings in the datastore cannot be decrypted")),
                                Values.class)
                        .values();
    }

    private String key() throws IOException {
        return Sha256.hmacHex(BackupKeyRecord.obtain(store, password.get()), "site-settings");
    }
}
