package io.kvorum.apiserver.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HtmlLinksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            <A title='a > b' HREF = '/x'>ü</A>         | <A title='a > b' HREF = '/p/x'>ü</A>
            1 < 2 <<img src=/$1 alt=it's>              | 1 < 2 <<img src=/p/$1 alt=it's>
            <!-- - ---><a href="/../x/">               | <!-- - ---><a href="/p/x/">
            <script>a<</SCRIPT><a href="/x">           | <script>a<</SCRIPT><a href="/p/x">
            <a href="http://10.42.0.5/x?y=/z">         | <a href="/p/x?y=/z">
            <a href="https://api:6443/x">              | <a href="https://api:6443/p/x">
            """)
    void absoluteLinksGetThePrefix(String page, String expected) throws IOException {
        assertThat(rewritten(page)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<a href=\"/p/x\">",
                "<a href=\"//other\">",
                "<a title=\"href='/x'\">",
                "<textarea><a href=/x>",
                "<a href=\"/unfinished"
            })
    void everythingElseIsUnchanged(String page) throws IOException {
        assertThat(rewritten(page)).isEqualTo(page);
    }

    @Test
    void anOversizedTagIsPassedOnAndLaterLinksAreRewritten() throws IOException {
        String image = "<img src=\"data:" + "A".repeat(1 << 20) + "\">";

        assertThat(rewritten(image + "<a href=/x>")).isEqualTo(image + "<a href=/p/x>");
    }

    private static String rewritten(String page) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var links = new HtmlLinks(out, new ProxyUrls("/p", "10.42.0.5:80", "api:6443"))) {
            links.write(page.getBytes(UTF_8));
        }
        return out.toString(UTF_8);
    }
}
