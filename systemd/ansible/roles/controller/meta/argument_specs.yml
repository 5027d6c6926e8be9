argument_specs:
  main:
    short_description: Installs, configures and starts Muster's controller
    options:
      muster_controller_config:
        type: dict
        description: What /etc/muster/controller.yaml shall hold. Without it, the file stays as it is.
      muster_clusters:
        type: list
        elements: path
        description: Cluster files, or folders of them, on the machine that runs Ansible. The playbook clusters applies them.
      muster_replicate:
        type: bool
        description: Forms a NATS group of the controllers. By default true for three controllers whose configuration sets neither nats nor tls.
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
