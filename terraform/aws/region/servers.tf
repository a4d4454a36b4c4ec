# Servers. A server's volume, address and permissions are separate from its instance, and only the instance is replaced for a new
# release, image or setting.

locals {
  releases_arn = "arn:${var.account.partition}:s3:::${var.release.bucket}/*"

  # Where an operator stores each server's certificates and key. Terraform never reads them.
  parameters     = { for name in keys(var.servers) : name => "/isochrone/${var.cluster}/${name}" }
  parameter_arns = { for name, path in local.parameters : name => "arn:${var.account.partition}:ssm:${var.region}:${var.account.id}:parameter${path}/*" }

  machines = {
    node       = { type = var.machines.type, volume = var.machines.volume }
    controller = { type = "t3.small", volume = { gib = 10, iops = 3000, mib_per_second = 125 } }
  }
}

resource "aws_kms_key" "region" {
  region                  = var.region
  description             = "Volumes and certificates of ${var.cluster} in ${var.region}"
  enable_key_rotation     = true
  deletion_window_in_days = 30

  # The account's own policies decide who may use the key.
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = "arn:${var.account.partition}:iam::${var.account.id}:root" }
      Action    = "kms:*"
      Resource  = "*"
    }]
  })

  lifecycle {
    prevent_destroy = true # without the key, all data is unreadable
  }
}

resource "aws_kms_alias" "region" {
  region        = var.region
  name          = "alias/isochrone/${var.cluster}"
  target_key_id = aws_kms_key.region.key_id
}

resource "aws_ebs_volume" "data" {
  for_each          = var.servers
  region            = var.region
  availability_zone = "${var.region}${each.value.zone}"
  type              = "gp3"
  size              = local.machines[each.value.kind].volume.gib
  iops              = local.machines[each.value.kind].volume.iops
  throughput        = local.machines[each.value.kind].volume.mib_per_second
  encrypted         = true
  kms_key_id        = aws_kms_key.region.arn
  final_snapshot    = true
  tags              = { Name = "${var.cluster}-${each.key}" }

  lifecycle {
    prevent_destroy = true # it may have the last copy of rows
  }
}

resource "aws_network_interface" "server" {
  for_each        = var.servers
  region          = var.region
  subnet_id       = aws_subnet.zone[each.value.zone].id
  private_ips     = [each.value.address]
  security_groups = [aws_security_group.servers.id]
  description     = "${var.cluster} ${each.key}"
  tags            = { Name = "${var.cluster}-${each.key}" }
}

resource "aws_iam_role" "server" {
  for_each = var.servers
  name     = "${var.cluster}-${each.key}"

  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "ec2.amazonaws.com" }
      Action    = "sts:AssumeRole"
    }]
  })
}

resource "aws_iam_role_policy" "server" {
  for_each = var.servers
  name     = "boot"
  role     = aws_iam_role.server[each.key].name

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = "s3:GetObject", Resource = local.releases_arn },
      { Effect = "Allow", Action = "ssm:GetParameter", Resource = local.parameter_arns[each.key] },
      {
        Effect    = "Allow"
        Action    = "kms:Decrypt"
        Resource  = aws_kms_key.region.arn
        Condition = { StringLike = { "kms:EncryptionContext:PARAMETER_ARN" = local.parameter_arns[each.key] } }
      },
      {
        # For operators' sessions. The managed policy for sessions would let every server read all parameters.
        Effect = "Allow"
        Action = [
          "ssm:UpdateInstanceInformation",
          "ssmmessages:CreateControlChannel",
          "ssmmessages:CreateDataChannel",
          "ssmmessages:OpenControlChannel",
          "ssmmessages:OpenDataChannel",
        ]
        Resource = "*"
      },
    ]
  })
}

resource "aws_iam_role_policy" "wrapping_keys" {
  for_each = { for name, server in var.servers : name => server if server.kind == "node" && length(var.wrapping_keys) > 0 }
  name     = "wrapping-keys"
  role     = aws_iam_role.server[each.key].name

  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = ["kms:Encrypt", "kms:Decrypt"], Resource = var.wrapping_keys }]
  })
}

resource "aws_iam_instance_profile" "server" {
  for_each = var.servers
  name     = "${var.cluster}-${each.key}"
  role     = aws_iam_role.server[each.key].name
}

# A server's image, type and files. A new version has an effect only when the instance is replaced.
resource "aws_launch_template" "server" {
  for_each      = var.servers
  region        = var.region
  name          = "${var.cluster}-${each.key}"
  image_id      = var.machines.image
  instance_type = local.machines[each.value.kind].type

  user_data = base64encode(templatefile("${path.module}/user-data.yaml.tftpl", {
    kind         = each.value.kind
    region       = var.region
    parameters   = local.parameters[each.key]
    release      = var.release
    server       = each.value.file
    heap         = var.machines.heap
    world        = each.value.kind == "controller" ? var.world : ""
    joined_later = var.joined_later
    backups      = each.key == local.backup_server ? local.backup_files : {}
    boot         = file("${path.module}/boot.sh")
    certificates = file("${path.module}/certificates.sh")
  }))

  iam_instance_profile {
    arn = aws_iam_instance_profile.server[each.key].arn
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  block_device_mappings {
    device_name = "/dev/xvda"

    ebs {
      volume_type           = "gp3"
      volume_size           = 16
      encrypted             = true
      kms_key_id            = aws_kms_key.region.arn
      delete_on_termination = true
    }
  }
}

# Changes when a server gets another volume. The volume itself can't trigger the replacement of the instance: after a loss it is
# created, not replaced.
resource "terraform_data" "volume" {
  for_each         = var.servers
  triggers_replace = aws_ebs_volume.data[each.key].id
}

resource "aws_instance" "server" {
  #checkov:skip=CKV_AWS_8:the launch template encrypts the root volume, but checkov does not check it
  #checkov:skip=CKV_AWS_79:the launch template requires tokens for the metadata service
  #checkov:skip=CKV_AWS_126:the servers' own /metrics are more detailed, and free
  #checkov:skip=CKV2_AWS_41:the launch template sets the role
  for_each      = var.servers
  region        = var.region
  ebs_optimized = true # the provider would set false and ignore the template
  tags          = { Name = "${var.cluster}-${each.key}" }

  launch_template {
    id      = aws_launch_template.server[each.key].id
    version = aws_launch_template.server[each.key].latest_version
  }

  primary_network_interface {
    network_interface_id = aws_network_interface.server[each.key].id
  }

  lifecycle {
    # Apply alone never stops a server. Operators replace instances with -replace, one zone at a time.
    ignore_changes = [launch_template, user_data]

    # Only a boot formats and mounts a new volume, and detaching the old one leaves the instance stopped.
    replace_triggered_by = [terraform_data.volume[each.key]]
  }

  depends_on = [aws_iam_role_policy.server]
}

resource "aws_volume_attachment" "data" {
  for_each                       = var.servers
  region                         = var.region
  device_name                    = "/dev/sdf"
  volume_id                      = aws_ebs_volume.data[each.key].id
  instance_id                    = aws_instance.server[each.key].id
  stop_instance_before_detaching = true
}
