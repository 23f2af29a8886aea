# For those who live in conda:   conda env create -f environment.yml && conda activate dsviz
# It only brings Python; pip then installs what pyproject.toml lists. Everybody else: make course
name: dsviz
channels:
  - conda-forge
dependencies:
  - python>=3.11,<3.15
  - pip
  - pip:
      - -e .[engines]
