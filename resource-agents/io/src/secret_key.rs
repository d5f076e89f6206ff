//! Encryption of stored secrets for disks and backups: ChaCha20-Poly1305 with a random key and random nonces.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use config::{SecretValue, SecretValues};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SecureRandom, SystemRandom};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// Name of the format, which is authenticated with the content.
const FORMAT: &str = "paceline-secrets/1";

/// Maximum number of bytes to read from the file of a key.
const MAX_FILE: u64 = 1024;

/// Key that encrypts secrets. Each host and each series of backups has its own.
#[derive(Clone, PartialEq, Eq)]
pub struct SecretKey([u8; 32]);

fn random_bytes<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).expect("the kernel provides random numbers");
    bytes
}

impl SecretKey {
    /// Name of the file in the key directory of a node.
    pub const FILE: &str = "secrets.key";

    /// Creates a random key.
    #[must_use]
    pub fn generate() -> SecretKey {
        SecretKey(random_bytes())
    }

    /// Reads the result of [`SecretKey::to_text`].
    ///
    /// # Errors
    /// Fails if the text is not a key.
    pub fn parse(text: &str) -> io::Result<SecretKey> {
        let bytes = STANDARD.decode(text.trim()).ok().and_then(|bytes| bytes.try_into().ok());
        bytes.map(SecretKey).ok_or_else(|| io::Error::other("a key for secrets must be 32 bytes in base64"))
    }

    /// Returns the key as text.
    #[must_use]
    pub fn to_text(&self) -> SecretValue {
        SecretValue::new(STANDARD.encode(self.0))
    }

    /// Reads a key from a file.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or contains no key.
    pub fn load(path: &Path) -> io::Result<SecretKey> {
        SecretKey::parse(&io::read_to_string(File::open(path)?.take(MAX_FILE))?)
    }

    fn cipher(&self) -> LessSafeKey {
        LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &self.0).expect("the key has the right length"))
    }

    /// Encrypts secrets. The result is base64.
    #[must_use]
    pub fn seal(&self, secrets: &SecretValues) -> String {
        let (nonce, mut bytes) = (random_bytes(), serde_json::to_vec(secrets).expect("texts are valid JSON"));
        self.cipher()
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(FORMAT), &mut bytes)
            .expect("the secrets are shorter than the limit of the cipher");
        STANDARD.encode([&nonce[..], &bytes].concat())
    }

    /// Decrypts the result of [`SecretKey::seal`].
    ///
    /// # Errors
    /// Fails if the text was changed, or encrypted with another key.
    pub fn open(&self, sealed: &str) -> io::Result<SecretValues> {
        let open = || {
            let mut bytes = STANDARD.decode(sealed).ok()?;
            let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
            let plain = self.cipher().open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(FORMAT), rest);
            serde_json::from_slice(plain.ok()?).ok()
        };
        open().ok_or_else(|| io::Error::other("the secrets were encrypted with another key, or are damaged"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Later releases must read this text, which another implementation of the cipher has written.
    const SEALED: &str = "AAECAwQFBgcICQoLV1eVQU6hjUR+EmWv0TgGs71S9875UQObPkd1x9bIuQ==";

    #[test]
    fn only_the_right_key_opens_unchanged_secrets() {
        let key = SecretKey([7; 32]);
        let secrets = key.open(SEALED).unwrap();
        assert_eq!(secrets["db"].expose(), "hidden");
        assert_eq!(key.open(&key.seal(&secrets)).unwrap(), secrets);
        assert_ne!(key.seal(&secrets), key.seal(&secrets));
        assert!(SecretKey::generate().open(SEALED).is_err());
        assert!(["", &SEALED[..40], &SEALED.replacen('A', "B", 1)].iter().all(|text| key.open(text).is_err()));
    }
}
