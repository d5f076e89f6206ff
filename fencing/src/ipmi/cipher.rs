//! Authentication of console and BMC by their common password (RAKP, section 13.20), and encryption of the session
//! (section 13.28).

use super::packet::{self, IpmiReply, IpmiRequest, PayloadType};
use super::{BmcCredentials, MAX_NAME_LENGTH, code};
use crate::power::LOGIN_FAILED;
use aes::Aes128;
use cbc::cipher::{BlockDecryptMut, BlockEncryptMut, KeyIvInit, block_padding::NoPadding};
use hmac::{Hmac, Mac};
use sha1::Sha1;
use sha2::Sha256;
use std::fmt;
use std::str::FromStr;

/// Length of an AES block and of an AES key, in bytes.
const BLOCK: usize = 16;

/// Flag with which the BMC looks up the user by name only, and not by name and privilege.
const BY_NAME: u8 = 0x10;

/// Constant that follows the pad length in the trailer of a packet.
const NEXT_HEADER: u8 = 0x07;

/// Cipher suite (table 22-20) for authentication, integrity and encryption. Weaker suites are not supported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suite {
    /// Suite 3: SHA-1 and AES.
    Sha1,
    /// Suite 17: SHA-256 and AES.
    Sha256,
}

/// Error for the number of an unsupported cipher suite.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("supported cipher suites are 17 and, for older hosts, 3")]
pub struct UnknownSuite;

impl FromStr for Suite {
    type Err = UnknownSuite;

    fn from_str(text: &str) -> Result<Suite, UnknownSuite> {
        match text {
            "3" => Ok(Suite::Sha1),
            "17" => Ok(Suite::Sha256),
            _ => Err(UnknownSuite),
        }
    }
}

impl Suite {
    /// Returns the numbers of the algorithms for authentication, integrity and encryption.
    fn algorithms(self) -> [u8; 3] {
        match self {
            Suite::Sha1 => [0x01, 0x01, 0x01],
            Suite::Sha256 => [0x03, 0x04, 0x01],
        }
    }

    fn mac(self, key: &[u8], parts: &[&[u8]]) -> Vec<u8> {
        fn of<M: Mac + hmac::digest::KeyInit>(key: &[u8], parts: &[&[u8]]) -> Vec<u8> {
            let mut mac = <M as Mac>::new_from_slice(key).expect("HMAC accepts keys of any length");
            parts.iter().for_each(|part| mac.update(part));
            mac.finalize().into_bytes().to_vec()
        }
        match self {
            Suite::Sha1 => of::<Hmac<Sha1>>(key, parts),
            Suite::Sha256 => of::<Hmac<Sha256>>(key, parts),
        }
    }

    /// Returns the length of the integrity code of a packet, and of the proof in RAKP 4.
    fn code_length(self) -> usize {
        match self {
            Suite::Sha1 => 12,
            Suite::Sha256 => 16,
        }
    }
}

/// State of the authentication between console and BMC.
#[derive(Clone)]
pub(super) struct Handshake {
    pub(super) suite: Suite,
    entropy: [u8; 32],
    console: u32,
    bmc: u32,
    own_random: [u8; 16],
    /// Random number of the BMC, from RAKP 2.
    its_random: [u8; 16],
    guid: [u8; 16],
    integrity_key: Vec<u8>,
}

impl fmt::Debug for Handshake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Handshake").field("suite", &self.suite).finish_non_exhaustive()
    }
}

impl Handshake {
    pub(super) fn new(suite: Suite, entropy: [u8; 32]) -> Handshake {
        let random = random_block(&entropy, b"console");
        // Zero is no valid session identifier.
        let console = u32::from_le_bytes([random[0], random[1], random[2], random[3]]) | 1;
        Handshake {
            suite,
            entropy,
            console,
            bmc: 0,
            own_random: random_block(&entropy, b"number"),
            its_random: [0; 16],
            guid: [0; 16],
            integrity_key: Vec::new(),
        }
    }

    /// Returns a handshake for another login, with other random numbers.
    pub(super) fn next(&self, suite: Suite) -> Handshake {
        let entropy = Suite::Sha256.mac(&self.entropy, &[b"next login"]);
        Handshake::new(suite, entropy.try_into().expect("SHA-256 has 32 bytes"))
    }

    /// Returns the Open Session Request.
    pub(super) fn open_request(&self) -> Vec<u8> {
        let mut payload = vec![0, 0, 0, 0];
        payload.extend(self.console.to_le_bytes());
        for (kind, algorithm) in (0..).zip(self.suite.algorithms()) {
            payload.extend([kind, 0, 0, 8, algorithm, 0, 0, 0]);
        }
        packet::before_session(PayloadType::OpenSessionRequest, &payload)
    }

    /// Returns `true` if the payload belongs to this session. Errors are accepted with any session identifier.
    pub(super) fn is_own_reply(&self, payload: &[u8]) -> bool {
        match payload.get(4..8) {
            Some(session) => session == self.console.to_le_bytes() || payload[1] != 0,
            None => payload.len() >= 2 && payload[1] != 0,
        }
    }

    /// Returns RAKP 1, after the BMC has opened the session.
    pub(super) fn user_message(&mut self, opened: &[u8], access: &BmcCredentials) -> Result<Vec<u8>, String> {
        let session = opened.get(8..12).and_then(|bytes| bytes.try_into().ok());
        self.bmc = session.map(u32::from_le_bytes).ok_or("the BMC opened a session without an identifier")?;
        // The BMC selects the algorithms (table 13-10). pyghmi accepts every proposal, and selects those of suite 3.
        let selected = [16, 24, 32].map(|at| opened.get(at).map(|algorithm| algorithm & 0x3f));
        let is_selected = |suite: &Suite| selected == suite.algorithms().map(Some);
        let mut allowed = std::iter::once(self.suite).chain(access.suite.is_none().then_some(Suite::Sha1));
        self.suite = allowed.find(is_selected).ok_or(code::UNKNOWN_SUITE)?;
        let mut payload = vec![0, 0, 0, 0];
        payload.extend(self.bmc.to_le_bytes());
        payload.extend(self.own_random);
        payload.extend([privilege_byte(access), 0, 0]);
        payload.extend(encode_user(access));
        Ok(packet::before_session(PayloadType::Rakp1, &payload))
    }

    /// Returns RAKP 3, if the BMC has proved in RAKP 2 that it knows the password.
    pub(super) fn proof_message(&mut self, rakp2: &[u8], access: &BmcCredentials) -> Result<Vec<u8>, String> {
        let part = |from: usize| rakp2.get(from..from + 16).and_then(|bytes| <[u8; 16]>::try_from(bytes).ok());
        let (Some(random), Some(guid)) = (part(8), part(24)) else {
            return Err("the reply to the login is too short".to_owned());
        };
        (self.its_random, self.guid) = (random, guid);
        let (console, bmc, role, name) =
            (self.console.to_le_bytes(), self.bmc.to_le_bytes(), [privilege_byte(access)], encode_user(access));
        let password = access.password.as_slice();
        let theirs = self.suite.mac(password, &[&console, &bmc, &self.own_random, &random, &guid, &role, &name]);
        if !is_equal(&theirs, &rakp2[40..]) {
            let why = if password.iter().all(|it| *it == 0) {
                "the password is empty; in a shell, put '${secret:NAME}' in single quotes"
            } else {
                "incorrect password for this user"
            };
            return Err(format!("{LOGIN_FAILED}: {why}"));
        }
        let ours = self.suite.mac(password, &[&random, &console, &role, &name]);
        let key = if access.bmc_key.iter().all(|byte| *byte == 0) { password } else { &access.bmc_key };
        self.integrity_key = self.suite.mac(key, &[&self.own_random, &random, &role, &name]);
        let mut payload = vec![0, 0, 0, 0];
        payload.extend(bmc);
        payload.extend(ours);
        Ok(packet::before_session(PayloadType::Rakp3, &payload))
    }

    /// Returns RAKP 3 with the status "invalid integrity check value", so that the BMC frees the session.
    pub(super) fn abort_message(&self) -> Vec<u8> {
        packet::before_session(PayloadType::Rakp3, &[[0, 0x0f, 0, 0], self.bmc.to_le_bytes()].concat())
    }

    /// Returns the session keys, if the BMC has proved in RAKP 4 that it has the same ones.
    pub(super) fn session_keys(&self, rakp4: &[u8]) -> Result<Keys, String> {
        let proof = self.suite.mac(&self.integrity_key, &[&self.own_random, &self.bmc.to_le_bytes(), &self.guid]);
        if !is_equal(&proof[..self.suite.code_length()], rakp4.get(8..).unwrap_or_default()) {
            return Err("wrong K_g key".to_owned());
        }
        let key = |number: u8| self.suite.mac(&self.integrity_key, &[&[number; 20]]);
        let mut secrecy = [0; BLOCK];
        secrecy.copy_from_slice(&key(2)[..BLOCK]);
        let (suite, integrity) = (self.suite, key(1));
        Ok(Keys { suite, console: self.console, bmc: self.bmc, integrity, secrecy, entropy: self.entropy })
    }
}

/// Keys of a session, which both sides have after the handshake.
pub(super) struct Keys {
    suite: Suite,
    console: u32,
    bmc: u32,
    integrity: Vec<u8>,
    secrecy: [u8; BLOCK],
    entropy: [u8; 32],
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Keys").field("suite", &self.suite).finish_non_exhaustive()
    }
}

impl Keys {
    /// Returns an encrypted packet with the next number.
    pub(super) fn encrypt(&self, number: &mut u32, message: &IpmiRequest) -> Vec<u8> {
        *number += 1;
        let mut secret = message.encode();
        let pad = (BLOCK - (secret.len() + 1) % BLOCK) % BLOCK;
        secret.extend((1..).take(pad));
        secret.push(u8::try_from(pad).expect("shorter than a block"));
        let start = random_block(&self.entropy, &number.to_le_bytes());
        let length = secret.len();
        cbc::Encryptor::<Aes128>::new(&self.secrecy.into(), &start.into())
            .encrypt_padded_mut::<NoPadding>(&mut secret, length)
            .expect("the data is padded");
        let payload = [&start[..], &secret].concat();
        let mut bytes = packet::in_session(self.bmc, *number, &payload);
        // The length of the authenticated part, with the two bytes after the pad, must be a multiple of 4.
        let pad = (4 - (bytes.len() - packet::SESSION + 2) % 4) % 4;
        bytes.extend(std::iter::repeat_n(0xff, pad));
        bytes.extend([u8::try_from(pad).expect("below 4"), NEXT_HEADER]);
        let proof = self.suite.mac(&self.integrity, &[&bytes[packet::SESSION..]]);
        bytes.extend(&proof[..self.suite.code_length()]);
        bytes
    }

    /// Decrypts a packet. Returns `None` if it does not belong to this session or is damaged.
    pub(super) fn decrypt(&self, datagram: &[u8]) -> Option<IpmiReply> {
        let (payload, _) = packet::encrypted_payload(datagram, self.console)?;
        let (proved, proof) = datagram.split_at_checked(datagram.len().checked_sub(self.suite.code_length())?)?;
        let expected = self.suite.mac(&self.integrity, &[proved.get(packet::SESSION..)?]);
        if !is_equal(&expected[..self.suite.code_length()], proof) {
            return None;
        }
        let (start, secret) = payload.split_at_checked(BLOCK)?;
        let start: [u8; BLOCK] = start.try_into().ok()?;
        let decryptor = cbc::Decryptor::<Aes128>::new(&self.secrecy.into(), &start.into());
        let plain = decryptor.decrypt_padded_vec_mut::<NoPadding>(secret).ok()?;
        let pad = usize::from(*plain.last()?);
        IpmiReply::parse(plain.get(..plain.len().checked_sub(pad + 1)?)?)
    }

    /// Returns the encrypted Close Session request.
    pub(super) fn close_request(&self, number: &mut u32, request: u8) -> Vec<u8> {
        let (command, data) = ((packet::APPLICATION, 0x3c), self.bmc.to_le_bytes().to_vec());
        self.encrypt(number, &IpmiRequest { command, request, data })
    }
}

/// Returns the privilege level of the session as encoded in the handshake.
fn privilege_byte(access: &BmcCredentials) -> u8 {
    access.privilege as u8 | BY_NAME
}

/// Returns the length of the user name, followed by the name.
fn encode_user(access: &BmcCredentials) -> Vec<u8> {
    let name = access.username.as_bytes();
    let name = &name[..name.len().min(MAX_NAME_LENGTH)];
    [&[u8::try_from(name.len()).expect("at most 16")], name].concat()
}

/// Derives random bytes from `entropy`, different ones for each purpose.
fn random_block(entropy: &[u8; 32], purpose: &[u8]) -> [u8; BLOCK] {
    let mut block = [0; BLOCK];
    block.copy_from_slice(&Suite::Sha256.mac(entropy, &[purpose])[..BLOCK]);
    block
}

/// Compares in constant time, so that the duration does not reveal where the difference is.
fn is_equal(one: &[u8], other: &[u8]) -> bool {
    one.len() == other.len() && one.iter().zip(other).fold(0, |sum, (one, other)| sum | (one ^ other)) == 0
}
