package io.kvorum.network;

import java.util.ArrayList;
import java.util.List;

/**
 * The state that a node saves for its standby: rows of text fields, of which the first is the row's kind. Only the release that wrote it
 * reads it. Not thread-safe.
 */
public final class StandbyState {
    private final List<List<String>> rows = new ArrayList<>();

    public static StandbyState parse(String text) {
        var state = new StandbyState();
        for (String line : text.lines().toList()) {
            String[] fields = line.split(" ", -1);
            for (int i = 0; i < fields.length; i++) {
                fields[i] = fields[i].translateEscapes();
            }
            state.rows.add(List.of(fields));
        }
        return state;
    }

    public void add(String kind, String... fields) {
        add(kind, List.of(fields));
    }

    public void add(String kind, List<String> fields) {
        List<String> row = new ArrayList<>(fields);
        row.addFirst(kind);
        rows.add(row);
    }

    /** Returns the fields of each row of a kind, in the order in which they were added. */
    public List<List<String>> all(String kind) {
        return rows.stream()
                .filter(row -> row.getFirst().equals(kind))
                .map(row -> row.subList(1, row.size()))
                .toList();
    }

    /** Returns the fields of the first row of a kind; empty if there is none. */
    public List<String> first(String kind) {
        return all(kind).stream().findFirst().orElse(List.of());
    }

    /** Returns one line for each row, with spaces between the fields. */
    public String text() {
        var text = new StringBuilder();
        for (List<String> row : rows) {
            for (String field : row) {
                text.append(field.replace("\\", "\\\\")
                                .replace(" ", "\\s")
                                .replace("\n", "\\n")
                                .replace("\r", "\\r"))
                        .append(' ');
            }
            text.setCharAt(text.length() - 1, '\n');
        }
        return text.toString();
    }
}
