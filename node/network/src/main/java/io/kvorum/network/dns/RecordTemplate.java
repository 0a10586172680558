package io.kvorum.network.dns;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.kvorum.model.GoTemplate;
import io.kvorum.network.dns.ZoneAnswer.Found;
import io.kvorum.network.dns.ZoneAnswer.NoData;
import io.kvorum.network.dns.ZoneAnswer.NoName;
import io.kvorum.network.dns.ZoneAnswer.NotOurs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Master;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * CoreDNS's template plugin: generates records for all matching names, such as those under {@code shop.example}.
 *
 * @param type the query type that it matches; {@link Type#ANY} for all
 * @param answers zone file lines, with placeholders such as {@code {{ .Name }}}
 * @param code the response code
 * @param fallsThrough true if names that match no pattern go to the next plugin
 */
record RecordTemplate(
        int type, List<Name> zones, List<Pattern> patterns, List<String> answers, int code, boolean fallsThrough)
        implements CustomNames {
    private static final long USUAL_TTL_SECONDS = 3600;

    RecordTemplate {
        zones = List.copyOf(zones);
        patterns = List.copyOf(patterns);
        answers = List.copyOf(answers);
        for (String answer : answers) {
            try {
                GoTemplate.renderValues(answer, fields(Name.root, Name.root, type, _ -> ""));
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(
                        "answers may contain {{ .Name }}, {{ .Zone }}, {{ .Group.x }} and {{ index .Match 1 }}, not "
                                + answer,
                        invalid);
            }
        }
    }

    @Override
    public ZoneAnswer answer(Name name, int asked) {
        Optional<Name> zone = zones.stream().filter(name::subdomain).max(Comparator.comparingInt(Name::labels));
        if (zone.isEmpty() || (type != Type.ANY && asked != Type.ANY && type != asked)) {
            return new NotOurs();
        }
        String text = name.toString().toLowerCase(Locale.ROOT);
        for (Pattern pattern : patterns) {
            Matcher match = pattern.matcher(text);
            if (match.find()) {
                return switch (code) {
                    case Rcode.NOERROR -> records(name, zone.get(), asked, match);
                    case Rcode.NXDOMAIN -> new NoName();
                    default -> new ZoneAnswer.Rejected(code);
                };
            }
        }
        return fallsThrough ? new NotOurs() : new NoName();
    }

    private ZoneAnswer records(Name name, Name zone, int asked, Matcher match) {
        List<Record> records = new ArrayList<>();
        for (String answer : answers) {
            String line = GoTemplate.renderValues(answer, fields(name, zone, asked, group -> matched(match, group)));
            try (var file = new Master(
                    new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8)), Name.root, USUAL_TTL_SECONDS)) {
                Optional.ofNullable(file.nextRecord()).ifPresent(records::add);
            } catch (IOException notARecord) {
                return new ZoneAnswer.Rejected(Rcode.SERVFAIL);
            }
        }
        if (asked != Type.CNAME && records.size() == 1 && records.getFirst() instanceof CNAMERecord alias) {
            return new ZoneAnswer.Alias(alias.getTarget());
        }
        return records.isEmpty() ? new NoData() : new Found(records, List.of());
    }

    private static GoTemplate.Fields fields(Name name, Name zone, int type, GoTemplate.Fields groups) {
        return field -> switch (field) {
            case "Name" -> name.canonicalize().toString();
            case "Zone" -> zone.toString();
            case "Type" -> Type.string(type);
            case "Class" -> "IN";
            case "Group", "Match" -> groups;
            default -> null;
        };
    }

    /** The text of the capture group that {@code .Group.x} or {@code index .Match 1} refers to. */
    private static String matched(Matcher match, String group) {
        try {
            String text =
                    Character.isDigit(group.charAt(0)) ? match.group(Integer.parseInt(group)) : match.group(group);
            return text == null ? "" : text;
        } catch (IllegalArgumentException | IndexOutOfBoundsException noSuchGroup) {
            return "";
        }
    }
}
