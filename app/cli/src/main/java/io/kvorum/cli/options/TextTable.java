package io.kvorum.cli.options;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Aligns rows in columns. Stateless. */
public final class TextTable {
    private TextTable() {}

    public static String of(List<String> header, List<List<String>> rows) {
        return String.join(
                "\n", lines(Stream.concat(Stream.of(header), rows.stream()).toList()));
    }

    public static List<String> lines(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] + 2 - row.get(i).length());
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
