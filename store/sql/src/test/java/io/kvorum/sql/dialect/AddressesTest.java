package io.kvorum.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.endpoint.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the database endpoint formats that K3s documents. */
class AddressesTest {
    private static PostgresAddress postgres(String text) {
        return PostgresAddress.of(new Endpoint(text));
    }

    private static MySqlAddress mySql(String text) {
        return MySqlAddress.of(new Endpoint(text), false);
    }

    @ParameterizedTest
    @CsvSource({
        "'postgres://u:p@[::1]:5433,h2/db',            '[::1]:5433,h2', u,     p,        db",
        "postgres://,                                  localhost,    postgres, postgres, kubernetes",
        "postgres://u:p@h:5433/db?sslmode=disable,     h:5433,       u,        p,        db",
        "'postgresql://u:a%40b+c@h1:5432,h2:5432/db',  'h1:5432,h2:5432', u,   a@b+c,    db",
        "postgres://u:p@/db?host=h&port=6432,          h:6432,       u,        p,        db",
        "postgres://u@h,                               h,            u,        '',       kubernetes",
        "postgres://u:p@h/,                            h,            u,        p,        kubernetes",
    })
    void parsesPostgresAddresses(String text, String hosts, String user, String password, String database) {
        PostgresAddress address = postgres(text);

        assertThat(address.hosts()).isEqualTo(hosts);
        assertThat(address.user()).isEqualTo(user);
        assertThat(address.password()).isEqualTo(password);
        assertThat(address.database()).isEqualTo(database);
    }

    @ParameterizedTest
    @CsvSource({
        "mysql://u:p@tcp(h:3307)/db,           h,         3307, u,    p,       db",
        "mysql://u:p@tcp(h)/,                  h,         3306, u,    p,       kubernetes",
        "mysql://u:p/@:)?x@tcp(h:3306)/db,     h,         3306, u,    p/@:)?x, db",
        "mysql://u:p@/db?tls=true,             127.0.0.1, 3306, u,    p,       db",
        "mysql://tcp(h:3306)/db,               h,         3306, root, '',      db",
        "mysql://u:p@tcp([::1]:3306)/db,       [::1],     3306, u,    p,       db",
    })
    void parsesMySqlAddresses(String text, String host, int port, String user, String password, String database) {
        MySqlAddress address = mySql(text);

        assertThat(address.host()).isEqualTo(host);
        assertThat(address.port()).isEqualTo(port);
        assertThat(address.account()).isEqualTo(new MySqlAddress.Account(user, password));
        assertThat(address.database()).isEqualTo(database);
    }

    @Test
    void emptyMySqlAddressMeansTheLocalSocketOrLocalhostWithTlsFiles() {
        MySqlAddress local = mySql("mysql://");
        MySqlAddress encrypted = MySqlAddress.of(new Endpoint("mysql://"), true);

        assertThat(local.socket()).isEqualTo("/var/run/mysqld/mysqld.sock");
        assertThat(local.account().user()).isEqualTo("root");
        assertThat(encrypted.socket()).isEmpty();
        assertThat(encrypted.host()).isEqualTo("127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql://u:secret@tcp(h:x)/db", "mysql://u:secret@pipe(h)/db"})
    void invalidAddressIsRejectedWithoutRevealingThePassword(String text) {
        assertThatThrownBy(() -> mySql(text))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("mysql://USER:PASSWORD@tcp(HOST:3306)/DATABASE")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres://u:sec/ret@h/db", "postgres://u:sec?ret@h/db", "postgres://u@x:sec/ret@h/db"})
    void passwordWithUrlDelimitersIsRejectedAndNotParsedAsAHost(String text) {
        assertThatThrownBy(() -> postgres(text))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("%2F")
                .hasMessageNotContaining("sec");
    }

    @Test
    void noAddressPrintsItsPassword() {
        assertThat(mySql("mysql://u:secret@tcp(h)/db") + " " + postgres("postgres://u:secret@h/db"))
                .doesNotContain("secret");
    }
}
