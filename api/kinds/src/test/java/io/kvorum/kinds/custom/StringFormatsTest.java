package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StringFormatsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "date|2026-12-23|2026-13-01",
                "date-time|2026-12-23T21:00:00.5Z|2026-12-23 21:00:00",
                "datetime|2026-12-23t21:00:00+02:00|2026-12-23T25:00:00Z",
                "duration|1h30m|soon",
                "duration|3 days|3 moons",
                "ipv4|10.0.0.1|10.0.0",
                "ipv4|010.0.0.1|fd00::1",
                "ipv6|fd00::1|10.0.0.1",
                "cidr|10.0.0.0/8|10.0.0.0",
                "cidr|fd00::/8|fd00::/129",
                "uuid|5f0c2ee7-4c3f-4a52-9ad7-8a1a0cf06ad1|5f0c2ee7-4c3f",
                "uuid4|5f0c2ee7-4c3f-4a52-9ad7-8a1a0cf06ad1|5f0c2ee7-4c3f-3a52-9ad7-8a1a0cf06ad1",
                "byte|YWI=|YWI",
                "uri|https://a.example/b?c=d|a.example",
                "uri|https://a.example/{owner}/b?c=<d>|{owner}/b",
                "email|ann@example.com|ann",
                "hostname|a.example.com|-a.example.com",
                "mac|01:23:45:67:89:ab|01:23:45",
                "isbn|978-0321751041|978-0321751042",
                "creditcard|4111 1111 1111 1111|4111 1111 1111 1112",
                "hexcolor|#FFF|#FF",
                "rgbcolor|rgb(255,0,12)|rgb(256,0,12)",
                "ssn|123-45-6789|123-45",
                "bsonobjectid|507f1f77bcf86cd799439011|507f",
                "k8s-short-name|my-name|My-Name",
                "k8s-long-name|my.name|my..name",
            })
    void stringIsValidatedAgainstItsFormat(String format, String good, String bad) {
        assertThat(StringFormats.fits(format, good)).as(good).isTrue();
        assertThat(StringFormats.fits(format, bad)).as(bad).isFalse();
        assertThat(StringFormats.fits("made-up", bad)).isTrue();
    }
}
