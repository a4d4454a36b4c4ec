# Backups run on the region's first node, with its role.

locals {
  backup_server = length(var.backups) == 0 ? "" : [for name, server in var.servers : name if server.kind == "node"][0]

  backup_statements = flatten([
    for name, it in var.backups : [
      { Effect = "Allow", Action = ["s3:ListBucket", "s3:ListBucketVersions"], Resource = "arn:${var.account.partition}:s3:::${it.bucket}" },
      {
        Effect   = "Allow"
        Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:DeleteObjectVersion"]
        Resource = "arn:${var.account.partition}:s3:::${it.bucket}/${name}/*"
      },
    ]
  ])

  # The files /etc/isochrone/backup-NAME.env, for the release's isochrone-backup@.service.
  backup_files = {
    for name, it in var.backups : name => <<-EOT
      OPTIONS=--to s3://${it.bucket}/${name}?region=${var.region} --key aws-kms://${it.key} ${it.options}
      ISOCHRONE_ENDPOINTS=${var.servers[local.backup_server].address}:${var.ports.client}
      ISOCHRONE_TLS_CA=/etc/isochrone/tls/ca.crt
      ISOCHRONE_TLS_CERT=/etc/isochrone/tls/backup.crt
      ISOCHRONE_TLS_KEY=/etc/isochrone/tls/backup.key
      ISOCHRONE_JAVA_OPTS=-Xmx512m
    EOT
  }
}

resource "aws_iam_role_policy" "backups" {
  count  = length(var.backups) > 0 ? 1 : 0
  name   = "backups"
  role   = aws_iam_role.server[local.backup_server].name
  policy = jsonencode({ Version = "2012-10-17", Statement = local.backup_statements })
}
