//! Users of the control socket, and their rights according to `[access]` in the cluster file.

use api::control::{ControlRequest, ControlResponse, Refusal};
use api::veil::Veil;
use config::{Access, AccessRole, Config, SecretValues};
use nix::unistd::{Gid, Group, Uid, User, geteuid, getgrouplist};
use std::ffi::CString;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use tokio::net::unix::UCred;
use tokio::sync::watch;

/// File modes of the socket: for the owner only, also for the metrics service, and for all users, whose roles are then
/// checked.
const OWNER_MODE: u32 = 0o600;
const GROUP_MODE: u32 = 0o660;
const SHARED_MODE: u32 = 0o666;

/// Maximum size of a cluster file that users other than admins can preview, because the daemon stores waiting requests.
pub const MAX_PREVIEW: usize = 256 * 1024;

/// System user of the metrics service, who is always a viewer, and its group.
const METRICS_USER: &str = "paceline-metrics";

/// User of this host who connected to the control socket.
#[derive(Clone, Debug)]
pub struct Caller {
    /// User name, or the numeric ID if there is no name.
    pub user: String,
    /// User who has logged in, if that is another one, as with `sudo`.
    pub login: Option<String>,
    groups: Vec<String>,
    /// `true` for `root` and for the user that runs this daemon.
    is_owner: bool,
}

impl Caller {
    /// Looks up the user of a connection. Blocks while the host queries its directory service.
    pub fn from_credentials(credentials: &UCred) -> Caller {
        let uid = Uid::from_raw(credentials.uid());
        let is_owner = uid.is_root() || uid == geteuid();
        let name = |uid| User::from_uid(uid).ok().flatten().map_or_else(|| uid.to_string(), |user| user.name);
        let login = credentials.pid().and_then(|pid| std::fs::read_to_string(format!("/proc/{pid}/loginuid")).ok());
        // Processes without a login have the highest number.
        let login = login.and_then(|it| it.parse().ok()).filter(|it| ![u32::MAX, uid.as_raw()].contains(it));
        let (user, login) = (name(uid), login.map(Uid::from_raw).map(name));
        if is_owner {
            return Caller { user, login, groups: Vec::new(), is_owner };
        }
        let first = Gid::from_raw(credentials.gid());
        let all = CString::new(user.as_str()).ok().and_then(|name| getgrouplist(&name, first).ok());
        let groups = all.unwrap_or_else(|| vec![first]).into_iter();
        let groups = groups.filter_map(|group| Some(Group::from_gid(group).ok()??.name)).collect();
        Caller { user, login, groups, is_owner }
    }

    /// Returns `true` if the user has any of the roles viewer, operator and admin.
    pub fn is_known(&self, access: &Access) -> bool {
        self.role(access).is_some()
    }

    /// Returns `true` if the user has the role admin, and may thus see secrets.
    pub fn is_admin(&self, access: &Access) -> bool {
        self.role(access) == Some(AccessRole::Admin)
    }

    /// Returns the role of the user, if any.
    pub fn role(&self, access: &Access) -> Option<AccessRole> {
        let least = (self.user == METRICS_USER).then_some(AccessRole::Viewer);
        if self.is_owner { Some(AccessRole::Admin) } else { access.role(&self.user, &self.groups).max(least) }
    }

    /// Returns a refusal if the user's role does not permit this request.
    pub fn check_request(&self, access: &Access, request: &ControlRequest) -> Option<ControlResponse> {
        let (has, needs) = (self.role(access), request.required_right().role());
        if let ControlRequest::Plan { text } = request
            && text.len() > MAX_PREVIEW
            && has.is_some_and(|has| has < AccessRole::Admin)
        {
            return Some(ControlResponse::Refused {
                kind: Refusal::Forbidden,
                message: format!("only admins can preview files of more than {} KiB", MAX_PREVIEW / 1024),
                hint: Some("to preview it without the daemon: paceline simulate --config FILE".to_owned()),
            });
        }
        if has >= Some(needs) {
            return None;
        }
        let user = &self.user;
        let has = has.map_or_else(|| "has no role".to_owned(), |role| format!("has the role {}", role.as_str()));
        Some(ControlResponse::Refused {
            kind: Refusal::Forbidden,
            message: format!("{user} {has}, but the request requires the role {}", needs.as_str()),
            hint: Some(format!(
                "use sudo, or have an admin add {user} to `{}s` in [access] of the cluster file",
                needs.as_str()
            )),
        })
    }
}

/// Permissions of the control socket, which follow the active configuration.
pub struct SocketPermissions {
    socket: PathBuf,
    config: Arc<Config>,
    access: watch::Sender<Access>,
    veil: watch::Sender<Arc<LazyVeil>>,
}

/// Veil of a cluster file. It is built when the first user below the role admin needs it.
pub struct LazyVeil(Arc<Config>, Arc<SecretValues>, OnceLock<Veil>);

impl LazyVeil {
    fn new(config: &Arc<Config>, secrets: &Arc<SecretValues>) -> Arc<LazyVeil> {
        Arc::new(LazyVeil(Arc::clone(config), Arc::clone(secrets), OnceLock::new()))
    }

    /// Returns the veil. This takes long for a large file.
    pub fn get(&self) -> &Veil {
        self.2.get_or_init(|| Veil::new(&self.0, &self.1))
    }
}

impl SocketPermissions {
    /// Sets the permissions of the socket at this path as configured.
    pub fn new(socket: &Path, config: &Arc<Config>) -> SocketPermissions {
        let gate = SocketPermissions {
            socket: socket.to_owned(),
            config: Arc::clone(config),
            access: watch::channel(config.access.clone()).0,
            veil: watch::channel(LazyVeil::new(config, &Arc::default())).0,
        };
        gate.set_mode();
        gate
    }

    /// Returns a receiver for the access rules of the active configuration.
    pub fn access(&self) -> watch::Receiver<Access> {
        self.access.subscribe()
    }

    /// Returns a receiver for the veil of the active configuration.
    pub fn veil(&self) -> watch::Receiver<Arc<LazyVeil>> {
        self.veil.subscribe()
    }

    /// Applies the access rules of the active configuration.
    pub fn apply_config(&mut self, config: &Arc<Config>, secrets: &Arc<SecretValues>) {
        if Arc::ptr_eq(&self.config, config) && Arc::ptr_eq(&self.veil.borrow().1, secrets) {
            return;
        }
        self.config = Arc::clone(config);
        self.veil.send_replace(LazyVeil::new(config, secrets));
        if *self.access.borrow() != config.access {
            self.access.send_replace(config.access.clone());
            self.set_mode();
        }
    }

    fn set_mode(&self) {
        let metrics = Group::from_name(METRICS_USER).ok().flatten();
        // Without root, the group cannot be changed, and the metrics service does not exist.
        let is_shared =
            metrics.is_some_and(|group| std::os::unix::fs::chown(&self.socket, None, Some(group.gid.as_raw())).is_ok());
        let mode = match () {
            () if !self.config.access.is_empty() => SHARED_MODE,
            () if is_shared => GROUP_MODE,
            () => OWNER_MODE,
        };
        if let Err(error) = std::fs::set_permissions(&self.socket, std::fs::Permissions::from_mode(mode)) {
            tracing::error!("cannot set the permissions of the control socket {}: {error}", self.socket.display());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::{OverrideEdit, TicketEdit};
    use config::Principal;

    #[test]
    fn everybody_may_do_what_their_role_says_and_no_more() {
        let access = Access {
            viewers: vec![Principal::Group("staff".to_owned())],
            operators: vec![Principal::User("bob".to_owned())],
            admins: Vec::new(),
        };
        let caller = |user: &str, group: &str, is_owner| Caller {
            user: user.to_owned(),
            login: None,
            groups: vec![group.to_owned()],
            is_owner,
        };
        let (look, restart, leave) = (
            ControlRequest::Status,
            ControlRequest::Restart { resource: config::ResourceId::new("web").unwrap().into() },
            ControlRequest::Override {
                edit: OverrideEdit::Ticket { ticket: "t".to_owned(), edit: TicketEdit::Revoke },
            },
        );
        for (caller, allowed) in [
            (caller("eve", "games", false), [false, false, false]),
            (caller("eve", "staff", false), [true, false, false]),
            (caller("bob", "staff", false), [true, true, false]),
            (caller(METRICS_USER, METRICS_USER, false), [true, false, false]),
            (caller("root", "root", true), [true, true, true]),
        ] {
            let may = [&look, &restart, &leave].map(|request| caller.check_request(&access, request).is_none());
            assert_eq!(may, allowed, "{caller:?}");
        }
        let plan = ControlRequest::Plan { text: " ".repeat(MAX_PREVIEW + 1) };
        assert!(caller("bob", "staff", false).check_request(&access, &plan).is_some());
        assert!(caller("root", "root", true).check_request(&access, &plan).is_none());
        let Some(ControlResponse::Refused { message, .. }) = caller("bob", "x", false).check_request(&access, &leave)
        else {
            panic!()
        };
        assert_eq!(message, "bob has the role operator, but the request requires the role admin");
    }
}
