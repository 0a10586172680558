package io.kvorum.crictl.print;

import io.kvorum.crictl.session.Failure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** A Go template whose actions only print fields, such as {@code {{.info.pid}}}. Immutable. */
public record FieldTemplate(String text) {
    private static final Pattern FIELD = Pattern.compile("\\{\\{ *((?:\\.\\w+)+) *}}");

    public FieldTemplate {
        if (FIELD.matcher(text).replaceAll(" ").contains("{{")) {
            throw new Failure(
                    "the bundled crictl supports only fields in a template, as in {{.info.pid}}: use --output json and jq");
        }
    }

    public String render(JsonNode document) {
        return FIELD.matcher(text).replaceAll(field -> {
            JsonNode value = document.at(field.group(1).replace('.', '/'));
            if (!value.isValueNode()) {
                throw new Failure("the template's field %s %s"
                        .formatted(
                                field.group(1),
                                value.isMissingNode() ? "does not exist" : "is not a string, number or boolean"));
            }
            return Matcher.quoteReplacement(value.asString());
        });
    }
}
