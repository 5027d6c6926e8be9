argument_specs:
  main:
    short_description: Installs, configures and starts Muster's agent
    options:
      muster_agent_config:
        type: dict
        description: What /etc/muster/agent.yaml shall hold. Without it, the file stays as it is.
      muster_observe_only:
        type: bool
        description: Whether the agent only observes, and refuses whatever would change its host. It wins over muster_agent_config. Without it, the setting stays as configured.
      muster_scripts:
        type: dict
        default: {}
        description: The scripts of tasks. Maps a path on the host to a file on the machine that runs Ansible.
      muster_password_files:
        type: dict
        default: {}
        no_log: true
        description: Maps a path on the host to the password that the file shall hold. Only root can read it.
      muster_packages:
        type: path
        description: Folder with the packages of one version, on the machine that runs Ansible. Without it, they come from the repositories that the host has.
      muster_version:
        type: str
        description: Version to take from the repositories. Without it, the newest.
      muster_products:
        type: list
        elements: path
        description: Folders with a product.yaml each, named after their products, on the machine that runs Ansible.
      muster_controller:
        type: str
        description: The controller's host in the inventory that lets hosts join. By default the first of the group muster_controllers.
      muster_upgrade_within:
        type: int
        default: 120
        description: Seconds that an upgraded host has to come back.
