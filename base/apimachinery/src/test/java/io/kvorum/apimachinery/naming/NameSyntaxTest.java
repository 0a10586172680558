package io.kvorum.apimachinery.naming;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class NameSyntaxTest {
    private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final String QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
    private static final String LETTERS = "az09AZ--.._/ \né`{@[:";

    @Test
    void nameValidationAgreesWithTheRegularExpressionsInItsErrorMessages() {
        Map<String, Predicate<String>> checks = Map.of(
                LABEL,
                NameSyntax::isLabel,
                "[a-z]([-a-z0-9]*[a-z0-9])?",
                NameSyntax::is1035Label,
                LABEL + "(\\." + LABEL + ")*",
                NameSyntax::isSubdomain,
                QUALIFIED,
                NameSyntax::isQualified,
                "(" + QUALIFIED + ")?",
                NameSyntax::isLabelValue,
                "[-._a-zA-Z0-9]+",
                NameSyntax::isConfigKey);
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            StringBuilder letters = new StringBuilder();
            random.ints(random.nextInt(6), 0, i % 2 == 0 ? 10 : LETTERS.length())
                    .forEach(at -> letters.append(LETTERS.charAt(at)));
            String name = letters.toString();
            checks.forEach((expression, check) -> assertThat(check.test(name))
                    .as("%s for %s", expression, name)
                    .isEqualTo(name.matches(expression)));
        }
    }
}
