package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StandbyStateTest {
    @Test
    void anyTextStaysInItsField() {
        var random = new Random(1);
        String alphabet = "\\ \n\r\tsn0\"ä\u2028";
        List<List<String>> rows = Stream.generate(() -> Stream.generate(
                                () -> random.ints(random.nextInt(5), 0, alphabet.length())
                                        .mapToObj(at -> alphabet.substring(at, at + 1))
                                        .collect(Collectors.joining()))
                        .limit(random.nextInt(4))
                        .toList())
                .limit(1000)
                .toList();
        var state = new StandbyState();
        rows.forEach(row -> state.add("kind", row));

        assertThat(StandbyState.parse(state.text()).all("kind")).isEqualTo(rows);
    }
}
