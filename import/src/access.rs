//! Reads Pacemaker's access control lists. Roles with an equivalent become viewers or admins.

use crate::ReadError;
use crate::xml::{Element, Xml};
use config::{Access, AccessRole, Principal};
use std::collections::{BTreeMap, BTreeSet};

/// XPath of the whole CIB.
const CIB_XPATH: &str = "/cib";

/// Permissions of a role in Pacemaker.
#[derive(Clone, Copy, Debug, Default)]
struct RolePermissions {
    equivalent: Option<AccessRole>,
    /// Set if the role may change only parts of the configuration, for which there is no equivalent.
    writes_parts: bool,
    /// Set if the role denies access to the whole CIB. This overrides all other roles of the user.
    denies_all: bool,
}

/// Reads the `acls` section. Permissions without an equivalent are added to `left_out`, per user.
pub(crate) fn read_access<'a>(
    xml: &mut Xml<'a>,
    section: &Element<'a>,
    left_out: &mut Vec<String>,
) -> Result<Access, ReadError> {
    let mut roles: BTreeMap<String, RolePermissions> = BTreeMap::new();
    let mut users = Vec::new();
    xml.for_each_child(section, &mut |xml, item| {
        let id = item.text("id");
        if item.name == "acl_role" {
            roles.insert(id, read_role(xml, &item)?);
            return Ok(());
        }
        // The id is the user's name unless there is a separate `name`.
        let name = item.get("name").map_or(id, str::to_owned);
        let user = if item.name == "acl_group" { format!("%{name}") } else { name };
        users.extend(xml.children(&item)?.iter().map(|role| (user.clone(), role.text("id"))));
        Ok(())
    })?;
    let mut access = Access::default();
    let of = |id: &String| roles.get(id).copied().unwrap_or_default();
    let denied: BTreeSet<String> =
        users.iter().filter(|(_, id)| of(id).denies_all).map(|(user, _)| user.clone()).collect();
    for (user, id) in users.into_iter().filter(|(user, _)| !denied.contains(user)) {
        let role = of(&id);
        let equivalent = role.equivalent.zip(Principal::parse(&user));
        if role.writes_parts || equivalent.is_none() {
            left_out.push(format!("the access of {user} to parts of the configuration (role {id}): see `[access]`"));
        }
        let Some((role, principal)) = equivalent else { continue };
        let list = match role {
            AccessRole::Viewer => &mut access.viewers,
            AccessRole::Operator => &mut access.operators,
            AccessRole::Admin => &mut access.admins,
        };
        if !list.contains(&principal) {
            list.push(principal);
        }
    }
    Ok(access)
}

/// Returns the equivalent of a role. Read access to the whole CIB makes a viewer, even if the role denies access to
/// passwords: viewers never see passwords.
fn read_role<'a>(xml: &mut Xml<'a>, role: &Element<'a>) -> Result<RolePermissions, ReadError> {
    let (mut reads, mut writes, mut denied, mut writes_parts) = (false, false, false, false);
    let mut denies_all = false;
    for permission in xml.children(role)? {
        let is_whole = permission.get("xpath") == Some(CIB_XPATH);
        match permission.get("kind") {
            Some("read") => reads |= is_whole,
            Some("write") if is_whole => writes = true,
            Some("write") => writes_parts = true,
            _ => {
                denied = true;
                denies_all |= is_whole;
            }
        }
    }
    Ok(match (writes, denied) {
        (true, false) => RolePermissions { equivalent: Some(AccessRole::Admin), ..RolePermissions::default() },
        _ => RolePermissions {
            equivalent: reads.then_some(AccessRole::Viewer),
            writes_parts: writes || writes_parts,
            denies_all,
        },
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn roles_for_everything_are_carried_and_parts_are_named() {
        let cib = r#"<cib><configuration><crm_config><cluster_property_set id="s"><nvpair id="e" name="enable-acl"
            value="true"/></cluster_property_set></crm_config><nodes><node id="1" uname="n1"/></nodes><resources/>
            <constraints/><acls>
            <acl_target id="1" name="ada"><role id="all"/><role id="look"/></acl_target>
            <acl_target id="bob"><role id="web"/></acl_target><acl_group id="support"><role id="look"/></acl_group>
            <acl_target id="eve"><role id="most"/></acl_target>
            <acl_target id="gone"><role id="all"/><role id="none"/></acl_target>
            <acl_role id="none"><acl_permission id="h" kind="deny" xpath="/cib"/></acl_role>
            <acl_role id="look"><acl_permission id="a" kind="read" xpath="/cib"/>
              <acl_permission id="b" kind="deny" xpath="//nvpair[@name='password']"/></acl_role>
            <acl_role id="all"><acl_permission id="c" kind="write" xpath="/cib"/></acl_role>
            <acl_role id="web"><acl_permission id="d" kind="write" reference="web"/></acl_role>
            <acl_role id="most"><acl_permission id="f" kind="deny" object-type="acls"/>
              <acl_permission id="g" kind="write" xpath="/cib"/></acl_role>
            </acls></configuration><status/></cib>"#;
        let written = crate::convert_cib(cib, "t").expect("a CIB");
        let access = "[access]\nviewers = [\"ada\", \"%support\"]\nadmins = [\"ada\"]\n";
        assert!(written.text.contains(access), "{}", written.text);
        let left_out = written.left_out.join("\n");
        for user in ["the access of bob", "the access of eve"] {
            assert!(left_out.contains(user), "{left_out}");
        }
        assert!(!left_out.contains("enable-acl") && !left_out.contains("ada"), "{left_out}");
    }
}
