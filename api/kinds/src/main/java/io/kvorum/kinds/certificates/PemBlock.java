package io.kvorum.kinds.certificates;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** One block of a PEM file. Immutable. */
record PemBlock(String type, boolean hasHeaders, String base64) {
    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    /** Skips the text between blocks, and blocks that are not valid base64. */
    static List<PemBlock> parse(byte[] file) {
        List<PemBlock> blocks = new ArrayList<>();
        String type = "";
        boolean hasHeaders = false;
        StringBuilder body = new StringBuilder();
        for (String line : new String(file, StandardCharsets.ISO_8859_1)
                .lines()
                .map(String::stripTrailing)
                .toList()) {
            if (line.startsWith(BEGIN) && line.endsWith(DASHES)) {
                type = line.substring(BEGIN.length(), line.length() - DASHES.length());
                hasHeaders = false;
                body.setLength(0);
            } else if (!type.isEmpty() && line.equals("-----END " + type + DASHES)) {
                PemBlock block = new PemBlock(type, hasHeaders, body.toString());
                if (block.isBase64()) {
                    blocks.add(block);
                }
                type = "";
            } else if (line.contains(":") && body.isEmpty()) {
                hasHeaders = true;
            } else {
                body.append(line.replace(" ", "").replace("\t", ""));
            }
        }
        return blocks;
    }

    private boolean isBase64() {
        try {
            content();
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    byte[] content() {
        return Base64.getDecoder().decode(base64);
    }

    /** The public key of a certificate block. */
    PublicKey certifiedKey() throws CertificateException {
        // The factory would also accept PEM and trailing data.
        byte[] certificate = Der.parse(content()).encoded();
        return CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate))
                .getPublicKey();
    }
}
