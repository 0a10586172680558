package io.kvorum.kinds.certificates;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/** Checks the format and the self-signature of a PKCS #10 certificate request. Thread-safe. */
final class Pkcs10 {
    private static final String RSA_PSS = "1.2.840.113549.1.1.10";

    private Pkcs10() {}

    static Optional<String> problem(byte[] file) {
        List<PemBlock> blocks = PemBlock.parse(file);
        if (blocks.isEmpty() || !blocks.getFirst().type().equals("CERTIFICATE REQUEST")) {
            return Optional.of("PEM block type must be CERTIFICATE REQUEST");
        }
        try {
            return isSelfSigned(Der.parse(blocks.getFirst().content()))
                    ? Optional.empty()
                    : Optional.of("the signature of the certificate request is invalid");
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            return Optional.of("the certificate request is malformed or uses an unsupported algorithm");
        }
    }

    private static boolean isSelfSigned(Der request) throws GeneralSecurityException, IOException {
        Der content = request.item(0);
        Der key = content.item(2);
        Der algorithm = request.item(1);
        Signature signature = Signature.getInstance(algorithm.item(0).identifier());
        if (algorithm.item(0).identifier().equals(RSA_PSS)) {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance(RSA_PSS);
            parameters.init(algorithm.item(1).encoded());
            signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
        }
        signature.initVerify(KeyFactory.getInstance(key.item(0).item(0).identifier())
                .generatePublic(new X509EncodedKeySpec(key.encoded())));
        signature.update(content.encoded());
        return signature.verify(request.item(2).bits());
    }
}
