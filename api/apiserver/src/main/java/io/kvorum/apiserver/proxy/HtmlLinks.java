package io.kvorum.apiserver.proxy;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the URL attributes of an HTML page as it streams by, holding one start tag at a time. Not thread-safe. */
final class HtmlLinks extends OutputStream {
    /** The maximum size of a tag that is rewritten. A longer tag, which holds inline data, is passed on unchanged. */
    private static final int MAX_TAG_BYTES = 256 * 1024;

    private static final Set<String> URL_ATTRIBUTES = Set.of("""
            a.href applet.codebase area.href audio.src base.href blockquote.cite body.background button.formaction
            command.icon del.cite embed.src form.action frame.longdesc frame.src head.profile html.manifest
            iframe.longdesc iframe.src img.longdesc img.src img.usemap input.formaction input.src input.usemap ins.cite
            link.href object.classid object.codebase object.data object.usemap q.cite script.src source.src
            video.poster video.src""".split("\\s"));
    /** Elements whose content is plain text, even if it looks like markup. */
    private static final Set<String> RAW_TEXT =
            Set.of("iframe", "noembed", "noframes", "noscript", "script", "style", "textarea", "title", "xmp");

    private static final Pattern NAME = Pattern.compile("<([^\\s/>]*)");
    private static final Pattern ATTRIBUTE =
            Pattern.compile("([^\\s/=>]++)(?:\\s*+=\\s*+(?:\"([^\"]*+)\"|'([^']*+)'|([^\\s>]*+)))?");

    private final OutputStream out;
    private final ProxyUrls urls;
    /** The current tag, with one character per byte, which keeps every ASCII-compatible encoding intact. */
    private final StringBuilder tag = new StringBuilder();

    private char quote;
    private boolean isValueNext;
    /** The text that ends the current comment or raw text element; empty outside them. */
    private String terminator = "";

    private int matched;

    HtmlLinks(OutputStream out, ProxyUrls urls) {
        this.out = new BufferedOutputStream(out);
        this.urls = urls;
    }

    @Override
    public void write(int value) throws IOException {
        char next = (char) (value & 0xff);
        if (!terminator.isEmpty()) {
            out.write(next);
            seekTerminator(Character.toLowerCase(next));
        } else if (tag.length() == 1 && next != '!' && !Character.isLetter(next)) {
            emit(tag.toString());
            write(next);
        } else if (!tag.isEmpty() || next == '<') {
            continueTag(next);
        } else {
            out.write(next);
        }
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        try (out) {
            emit(tag.toString());
        }
    }

    private void seekTerminator(char next) {
        if (next == terminator.charAt(matched)) {
            matched++;
        } else if (next != terminator.charAt(0)) {
            matched = 0;
        } else if (next != '-') { // further dashes still precede the end of a comment
            matched = 1;
        }
        if (matched == terminator.length()) {
            terminator = "";
            matched = 0;
        }
    }

    private void continueTag(char next) throws IOException {
        tag.append(next);
        if (quote != 0) {
            quote = next == quote ? 0 : quote;
        } else if (next == '>') {
            emit(rewritten(tag.toString()));
        } else if (!Character.isWhitespace(next)) {
            quote = isValueNext && (next == '"' || next == '\'') ? next : 0;
            isValueNext = next == '=';
        }
        if ("<!--".contentEquals(tag)) {
            terminator = "-->";
            emit(tag.toString());
        } else if (tag.length() >= MAX_TAG_BYTES) {
            emit(tag.toString());
        }
    }

    private String rewritten(String startTag) {
        Matcher name = NAME.matcher(startTag);
        String element = name.lookingAt() ? name.group(1).toLowerCase(Locale.ROOT) : "";
        if (RAW_TEXT.contains(element)) {
            terminator = "</" + element;
        }
        return ATTRIBUTE
                .matcher(startTag)
                .replaceAll(attribute -> Matcher.quoteReplacement(rewritten(element, attribute)));
    }

    private String rewritten(String element, MatchResult attribute) {
        String text = attribute.group();
        if (URL_ATTRIBUTES.contains(element + "." + attribute.group(1).toLowerCase(Locale.ROOT))) {
            for (int group = 2; group <= attribute.groupCount(); group++) {
                if (attribute.group(group) != null) {
                    return text.substring(0, attribute.start(group) - attribute.start())
                            + urls.rewrite(attribute.group(group))
                            + text.substring(attribute.end(group) - attribute.start());
                }
            }
        }
        return text;
    }

    private void emit(String text) throws IOException {
        tag.setLength(0);
        quote = 0;
        isValueNext = false;
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
