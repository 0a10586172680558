package io.kvorum.sql.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DatastoreTest {
    private static final Path SERVER = Path.of("/var/lib/rancher/k3s/server");

    private static Datastore parse(String endpoint) {
        return Datastore.parse(new DatastoreFlags(endpoint, "", "", ""), SERVER).orElseThrow();
    }

    @Test
    void endpointDefaultsToTheK3sSqliteFile() {
        Datastore own = new Datastore.Sqlite(SERVER.resolve("db/state.db"), Map.of());

        assertThat(parse("")).isEqualTo(own);
        assertThat(parse("sqlite")).isEqualTo(own);
        assertThat(parse("sqlite://")).isEqualTo(own);
    }

    @Test
    void aFileMayHaveParameters() {
        assertThat(parse("sqlite:///srv/cluster.db?_journal=WAL&cache=shared"))
                .isEqualTo(
                        new Datastore.Sqlite(Path.of("/srv/cluster.db"), Map.of("_journal", "WAL", "cache", "shared")));
        assertThat(parse("sqlite://db/other.db"))
                .isEqualTo(new Datastore.Sqlite(SERVER.resolve("db/other.db"), Map.of()));
    }

    @Test
    void databaseServerAddressIsKeptButNotPrinted() {
        Datastore postgres = parse("postgres://k3s:secret@db:5432/kubernetes");

        assertThat(postgres).isInstanceOf(Datastore.PostgreSql.class);
        assertThat(postgres.toString()).doesNotContain("secret");
        assertThat(parse("postgresql://db")).isInstanceOf(Datastore.PostgreSql.class);
        assertThat(parse("mysql://k3s:secret@tcp(db:3306)/k3s")).isInstanceOf(Datastore.MySql.class);
    }

    @Test
    void etcdEndpointsAreNotHandledAsSql() {
        assertThat(Datastore.parse(new DatastoreFlags("https://a:2379,https://b:2379", "", "", ""), SERVER))
                .isEmpty();
    }

    @Test
    void unsupportedEndpointIsRejectedWithTheSupportedForms() {
        assertThatThrownBy(() -> parse("postgre://k3s:secret@db/k3s"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("use postgres://")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> Datastore.parse(new DatastoreFlags("mysql://", "", "cert.pem", ""), SERVER))
                .hasMessageContaining("must be set together");
    }
}
